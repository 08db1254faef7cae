# This workflow has never run on GitHub. Only actionlint has checked it.
name: Advisories

on:
  schedule:
    - cron: "47 4 * * *"
  pull_request:
    paths: ["**/pom.xml"]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # Fails if the OSV database has an advisory for a library that we ship.
  libraries:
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
      - name: List the libraries, with the versions that Maven resolves
        run: >-
          mvn -B -ntp -pl :epmesh-cli -am -DskipTests package
          org.cyclonedx:cyclonedx-maven-plugin:2.9.1:makeAggregateBom
      - uses: google/osv-scanner-action/osv-scanner-action@v2.5.0
        with:
          scan-args: --lockfile=target/bom.json
