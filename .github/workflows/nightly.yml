# This workflow has never run on GitHub. Only actionlint has checked it.
name: Nightly

on:
  schedule:
    - cron: "23 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # The number of the run selects seeds that no earlier night has tried.
  new-seeds:
    uses: ./.github/workflows/debian.yml
    with:
      name: new-seeds
      command: |
        first=$((GITHUB_RUN_NUMBER * 100000))
        bin/simulate --seeds "$first..$((first + 99999))" --seconds 1800
        bin/chaos --workload mixed --seed "$first" --time 30m

  # Longer runs than those of bin/verify --long. One after another they exceed GitHub's six hours for a job.
  chaos:
    strategy:
      fail-fast: false
      matrix:
        workload: [add-node, add-node-relay, cuts, distribution, lookups, mappings, mesh-host, mixed, registrations, streams]
        seed: [1, 2, 3]
    uses: ./.github/workflows/debian.yml
    with:
      name: chaos-${{ matrix.workload }}-${{ matrix.seed }}
      command: bin/chaos --workload ${{ matrix.workload }} --seed ${{ matrix.seed }} --time 30m

  # The parts for a release: hours, as root.
  long:
    uses: ./.github/workflows/debian.yml
    with:
      name: long
      command: bin/verify --long
