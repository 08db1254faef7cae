# shellcheck shell=bash
# Finds the layers of tests that did not run. Sourced by bin/verify; bash.

# Each is "layer=part of a test's name". That test runs only if the machine has what the layer needs.
layers=(
    "unit tests=.RequestCodecTest."
    "real Erlang nodes=.ErlangInteropTest."
    "the dashboard in a browser=.DashboardTest."
    "the Erlang client's unit tests=erlang-client:"
    "the Erlang client's Common Test, dialyzer and xref=erlang-client.dialyzer"
    "several hosts=.MeshNodesTest."
    "hosts under faults=chaos.mixed"
)

# Prints a line for each layer whose test neither passed nor failed in the file $1, which has lines
# like those of outcomes.awk.
layers_missing() {
    local layer
    for layer in "${layers[@]}"; do
        awk -F '\t' -v test="${layer#*=}" '$1 != "skipped" && index($2, test) { ran = 1 }
            END { exit !ran }' "$1" || echo "not run: ${layer%%=*}"
    done
}
