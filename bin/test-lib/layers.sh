# shellcheck shell=bash
# Finds the kinds of tests that did not run. Sourced by bin/verify; bash.

# Each line has the runs that include a kind, the kind, and a part of the name of one of its tests.
# That test runs only if the machine has what the kind needs.
layers_kinds="\
quick integration|unit tests|.RequestCodecTest.
quick integration|the Erlang client's unit tests|erlang-client (eunit):
quick integration|peers and Erlang nodes on loopback|.MainJobTest.
integration|real Erlang nodes|.ErlangInteropTest.
integration|the dashboard in a browser|.DashboardTest.
suites|the Erlang client's Common Test, dialyzer and xref|erlang-client.dialyzer
namespaces|several hosts|.MeshNodesTest.
faults|hosts under faults|chaos.mixed"

# Prints a line for each kind whose runs match the pattern $2, and whose test neither passed nor
# failed in the file $1. That has lines like those of outcomes.awk.
layers_missing() {
    local runs kind test
    while IFS='|' read -r runs kind test; do
        [[ $runs =~ $2 ]] || continue
        awk -F '\t' -v test="$test" '$1 != "skipped" && index($2, test) { ran = 1 }
            END { exit !ran }' "$1" || echo "not run: $kind"
    done <<<"$layers_kinds"
}

# The reasons for which a test is skipped on any machine: it belongs to a long run, to another
# release of Erlang, or to a user who is not root.
layers_planned_skips='verify --long|[(]otp-|root may read every file'

# Prints each other reason for which the file $1 has skipped tests, such as a missing tool.
layers_forced_skips() {
    awk -F '\t' -v planned="$layers_planned_skips" \
        '$1 == "skipped" && $3 !~ planned && !seen[$3]++ { print "not run: " $2 ": " $3 }' "$1"
}
