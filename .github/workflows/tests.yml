# This workflow has never run on GitHub. Only actionlint has checked it.
name: Tests

on:
  pull_request:
  push:
    branches: [main]

permissions:
  contents: read

concurrency:
  group: tests-${{ github.ref }}
  cancel-in-progress: true

jobs:
  # The README's command: about five minutes, with a JDK and Erlang, and without root.
  quick:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - run: sudo apt-get update && sudo apt-get install -y erlang-base erlang-crypto erlang-dev erlang-eunit
      - run: bin/verify

  # As a user without root: bin/verify --all leaves out what the system cannot run.
  other-systems:
    strategy:
      fail-fast: false
      matrix:
        runner: [macos-15, ubuntu-24.04-arm]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - if: runner.os == 'macOS'
        run: brew install elixir rebar3
      - if: runner.os == 'Linux'
        run: sudo apt-get update && sudo apt-get install -y --no-install-recommends elixir rebar3
      - run: /bin/bash bin/verify --all
      - run: ./mvnw -B -ntp -Parchive -pl :epmesh-cli -am
      - run: tar -xzf target/archive/*.tar.gz -C "$RUNNER_TEMP" --strip-components=1
      - if: runner.os == 'macOS'
        name: Add the loopback addresses, by the command that the demo prints
        run: |
          "$RUNNER_TEMP/bin/epmesh" demo --once 2>&1 | grep 'ifconfig lo0' | sh
      - run: |
          "$RUNNER_TEMP/bin/epmesh" demo --once

  # The layers of bin/verify --all, side by side, as root.
  verify:
    strategy:
      fail-fast: false
      matrix:
        layer: [checks, integration, suites, namespaces, faults]
    uses: ./.github/workflows/debian.yml
    with:
      name: verify-${{ matrix.layer }}
      command: bin/verify --strict --all ${{ matrix.layer }}
