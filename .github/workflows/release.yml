# This workflow has never run on GitHub. Only actionlint has checked it.
# Builds the packages, the image and the chart of a tag, and keeps them as an artifact of the run.
# It publishes nothing.
name: Release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-24.04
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
      - name: Install erlc for the Erlang client
        run: sudo apt-get update && sudo apt-get install -y --no-install-recommends erlang-base
      - run: mvn -B -ntp test
      - run: bin/package
      - name: Build the image
        run: |
          docker build -f packaging/docker/Dockerfile -t "epmesh:$VERSION" target/package
          docker save -o "target/package/epmesh-image-$VERSION.tar" "epmesh:$VERSION"
      - name: Build the chart
        run: helm package packaging/helm/epmesh -d target/package
      - run: sha256sum epmesh* >SHA256SUMS
        working-directory: target/package
      - uses: actions/upload-artifact@v7
        with:
          name: epmesh-${{ github.ref_name }}
          path: target/package
          if-no-files-found: error
