# This workflow has never run on GitHub. Only actionlint has checked it.
# Publishes a tag: the archives, packages and chart as a release of this repository, and the image
# for both processors as ghcr.io/OWNER/REPOSITORY:VERSION.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  build:
    strategy:
      matrix:
        include:
          - { arch: amd64, runner: ubuntu-24.04 }
          - { arch: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    env:
      ARCH: ${{ matrix.arch }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
      - name: Check that the tag has the version of the pom
        run: |
          version=$(bin/version)
          if [ "$GITHUB_REF_NAME" != "v$version" ]; then
            echo "tag: $GITHUB_REF_NAME (expected: v$version, as in pom.xml)" >&2
            exit 1
          fi
          echo "VERSION=$version" >>"$GITHUB_ENV"
      - name: Install OTP 25 for the Erlang client, and pandoc for the man pages
        run: sudo apt-get update && sudo apt-get install -y --no-install-recommends erlang-base pandoc
      - run: ./mvnw -B -ntp test
      - run: bin/package
      - name: Build the image
        run: |
          docker build -f packaging/docker/Dockerfile -t "epmesh:$VERSION" target/package
          docker run --rm "epmesh:$VERSION" version
          docker save -o "target/package/epmesh-image-$VERSION-$ARCH.tar" "epmesh:$VERSION"
      - if: matrix.arch == 'amd64'
        name: Add what fits all processors
        run: |
          cp "target/archive/epmesh-$VERSION.tar.gz" target/package/
          helm package packaging/helm/epmesh -d target/package
      - uses: actions/upload-artifact@v7
        with:
          name: epmesh-${{ github.ref_name }}-${{ matrix.arch }}
          path: target/package
          if-no-files-found: error

  publish:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write
      packages: write
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
    steps:
      - uses: actions/download-artifact@v7
        with:
          merge-multiple: true
      - name: Push the image
        run: |
          version=${GITHUB_REF_NAME#v}
          image=ghcr.io/${GITHUB_REPOSITORY,,}:$version
          docker login ghcr.io -u "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          for arch in amd64 arm64; do
            docker load -i "epmesh-image-$version-$arch.tar"
            docker tag "epmesh:$version" "$image-$arch"
            docker push "$image-$arch"
          done
          docker buildx imagetools create -t "$image" "$image-amd64" "$image-arm64"
      - name: Create the release
        run: |
          sha256sum epmesh* >SHA256SUMS
          gh release create "$GITHUB_REF_NAME" --verify-tag --notes "See CHANGELOG.md." epmesh* SHA256SUMS
