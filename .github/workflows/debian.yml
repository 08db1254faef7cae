# This workflow has never run on GitHub. Only actionlint has checked it.
# Runs a command of the other workflows as root on Debian, where bin/verify can install its tools.
name: On Debian

on:
  workflow_call:
    inputs:
      name:
        description: The name of the artifact with the logs and results
        type: string
        required: true
      command:
        type: string
        required: true

permissions:
  contents: read

jobs:
  run:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    container:
      image: debian:12
      # The tests make network namespaces and start Docker's engine, which needs a real file system.
      options: --privileged --init --volume /tmp
    env:
      LANG: C.UTF-8
    steps:
      - run: |
          apt-get update
          apt-get install -y --no-install-recommends bzip2 ca-certificates curl git maven
          git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          fetch-depth: 0 # a test builds the Erlang client of the previous release
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "25"
      - uses: mamba-org/setup-micromamba@v3
        with:
          init-shell: none
      # Under cgroup v2, only a group without processes can hand controllers to its children, and
      # Docker needs them for memory limits. So all processes move to a child group first.
      - name: Let Docker's engine run inside this container
        shell: bash
        run: |
          cd /sys/fs/cgroup
          [[ -f cgroup.controllers ]] || exit 0
          mkdir -p job
          mapfile -t processes <cgroup.procs
          for process in "${processes[@]}"; do
            echo "$process" >job/cgroup.procs || [[ ! -d /proc/$process ]]
          done
          read -ra controllers <cgroup.controllers
          echo "${controllers[@]/#/+}" >cgroup.subtree_control
      - env:
          COMMAND: ${{ inputs.command }}
        run: bash -e -o pipefail -c "$COMMAND"
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: ${{ inputs.name }}
          retention-days: 7
          if-no-files-found: ignore
          path: |
            target/*.log
            target/outcomes.tsv
            chaos-tests/target/logs
            results/chaos
