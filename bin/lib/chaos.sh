# shellcheck shell=bash
# The workloads and faults of bin/chaos, and the runs of bin/verify. Sourced by both; expects $root.

: "${root:?}"

chaos_workloads="cuts distribution lookups mappings mesh-host mixed registrations streams"
# shellcheck disable=SC2034 # for bin/chaos
chaos_faults="halves one bridge one-way ring hubs reset loss kill-peers kill-nodes kill-hosts \
kill-all storm desert power blackout truncate replace clone rolling-restart rolling-upgrade \
pause freeze disk-full clock"

# Prints the seconds of a time such as 40s, 4m or 1h; fails for anything else.
chaos_seconds() {
    case $1 in
    *[!0-9smh]* | *[smh]?* | [smh]* | '') return 1 ;;
    ??????*[smh]) return 1 ;;
    *s) echo "$((10#${1%s}))" ;;
    *m) echo "$((10#${1%m} * 60))" ;;
    *h) echo "$((10#${1%h} * 3600))" ;;
    *) return 1 ;;
    esac
}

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

# The machine may be busy.
chaos_short() {
    chaos_test mixed mixed --seed 4 --time 3m --hosts 4 --limits report
    chaos_test tcp mixed --stack tcp --seed 1 --time 40s --hosts 4 --limits report
}

# 40 minutes in all. Each workload has its own seed, and so other faults.
chaos_long() {
    local workload seed=0
    for workload in $chaos_workloads; do
        chaos_test "$workload" "$workload" --seed $((++seed)) --time 260s
    done
    chaos_test tcp mixed --stack tcp --seed 1 --time 260s
}
