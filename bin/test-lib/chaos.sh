# shellcheck shell=bash
# The runs of bin/chaos that bin/verify makes. Sourced by it; expects $root.

: "${root:?}"

chaos_workloads="add-node add-node-relay cuts distribution lookups mappings mesh-host mixed registrations streams"

# Runs the workload $2 with the other arguments as flags, and prints its outcome as the test $1.
chaos_test() {
    local name=chaos.$1
    shift
    if [[ $docker_missing ]]; then
        printf 'skipped\t%s\t%s\n' "$name" "$docker_missing"
    else
        outcome_of "$name" "bin/chaos --workload $*" "$root/bin/chaos" --workload "$@"
    fi
}

# The machine may be busy. The first cycles of these seeds have partitions, an upgrade, a power
# failure, a full disk, a delay, and killed hosts and peers.
chaos_short() {
    chaos_test mixed mixed --seed 36415 --time 80s --hosts 4 --limits report
    chaos_test add-node add-node --seed 1626 --time 60s --hosts 4 --limits report
}

# An hour in all. Each workload has its own seed, and so other faults.
chaos_long() {
    local workload seed=0
    for workload in $chaos_workloads; do
        chaos_test "$workload" "$workload" --seed $((++seed)) --time 260s
    done
    chaos_test tcp mixed --stack tcp --seed 1 --time 260s
}
