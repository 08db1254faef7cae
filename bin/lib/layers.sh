# shellcheck shell=bash disable=SC2034 # callers read the lists
# Finds the layers of tests that did not run. Sourced by bin/verify; bash.

# Each is "layer=part of a test's name". That test runs only if the machine has what the layer needs.
layers_quick=(
    "unit tests=.RequestCodecTest."
    "the Erlang client's unit tests=erlang-client (eunit):"
    "peers and Erlang nodes on loopback=.MainJobTest."
)
layers_all=(
    "${layers_quick[@]}"
    "real Erlang nodes=.ErlangInteropTest."
    "the dashboard in a browser=.DashboardTest."
    "the Erlang client's Common Test, dialyzer and xref=erlang-client.dialyzer"
    "several hosts=.MeshNodesTest."
    "hosts under faults=chaos.mixed"
)

# Prints a line for each of the layers $2... whose test neither passed nor failed in the file $1,
# which has lines like those of outcomes.awk.
layers_missing() {
    local layer
    for layer in "${@:2}"; do
        awk -F '\t' -v test="${layer#*=}" '$1 != "skipped" && index($2, test) { ran = 1 }
            END { exit !ran }' "$1" || echo "not run: ${layer%%=*}"
    done
}
