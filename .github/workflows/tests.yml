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
  unit:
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
      - run: mvn -B -ntp spotless:check test

  verify:
    uses: ./.github/workflows/debian.yml
    with:
      name: verify
      # A layer that did not run fails the job.
      command: |
        bin/verify | tee /tmp/verify.out
        ! grep '^INCOMPLETE:' /tmp/verify.out
