name: partitions
on: [push, pull_request]
jobs:
  test:
    runs-on: ubuntu-24.04
    env:
      # Set this variable of your repository to the address of epmesh's tar.gz.
      PACKAGE_URL: ${{ vars.PACKAGE_URL }}
    steps:
      - uses: actions/checkout@v5
      - uses: erlef/setup-beam@v1
        with: {otp-version: "27", elixir-version: "1.18"}
      - run: mkdir ~/epmesh && curl -fsSL "$PACKAGE_URL" | tar -xz -C ~/epmesh --strip-components 1
      - run: mix deps.get
      - run: ~/epmesh/bin/epmesh run -- mix test
