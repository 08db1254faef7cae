# shellcheck shell=bash
# Runs the work of bin/verify so that no process outlives it. Sourced after docker.sh; bash.
#
# The processes of a run are this shell's descendants and, on Linux, those that have left that tree
# and still have the variable VERIFY_RUN, such as detached nodes.

# Prints the ids of the run's processes. Docker's engine is left to docker_sweep.
processes_of_run() {
    local marked engines caller
    marked=$(grep -lszxF "VERIFY_RUN=$processes_mark" /proc/[0-9]*/environ | cut -d / -f 3 | xargs)
    engines=$(awk 1 /tmp/epmesh-docker-*/pid 2>/dev/null | xargs)
    caller=$(exec sh -c 'echo $PPID')
    ps -A -o pid= -o ppid= -o stat= | awk -v shell=$$ -v marked="$marked" -v spared="$engines $caller" '
        function add(pid,   n, i, children) {
            if (seen[pid]++ || !(pid in state)) return
            if (pid != shell && state[pid] !~ /^Z/) print pid
            n = split(below[pid], children)
            for (i = 1; i <= n; i++) add(children[i])
        }
        { below[$2] = below[$2] " " $1; state[$1] = $3 }
        END {
            for (i = split(spared, pids); i > 0; i--) seen[pids[i]] = 1
            for (i = split(shell " " marked, pids); i > 0; i--) add(pids[i])
        }'
}

# Asks the run's processes to end, so that they remove what they have made. Kills them after 10 s.
# shellcheck disable=SC2086 # lists of ids
processes_end() {
    local asked left tries
    trap '' HUP INT TERM
    asked=$(processes_of_run) && asked=${asked//$'\n'/ }
    # One that is stopped would not notice.
    kill -TERM $asked 2>/dev/null
    kill -CONT $asked 2>/dev/null
    for ((tries = 0; tries < 50; tries++)); do
        left=$(ps -o pid= -o stat= -p "$asked" 2>/dev/null | awk '$2 !~ /^Z/ { print $1 }')
        [[ $left ]] || break
        sleep 0.2
    done
    # These may have been started meanwhile. One that hangs in the kernel ends when it returns.
    for ((tries = 0; tries < 50; tries++)); do
        left="$left $(processes_of_run)"
        [[ $left == *[0-9]* ]] || break
        kill -KILL $left 2>/dev/null
        left=
        sleep 0.1
    done
    docker_sweep $$
}

# Runs a command, and returns its code. A shell handles no signal while a command runs in the
# foreground, so it runs in the background.
processes_run() {
    processes_mark=$$.$RANDOM
    trap processes_end EXIT
    trap 'exit 129' HUP
    trap 'exit 130' INT
    trap 'exit 143' TERM
    (
        trap - INT QUIT # a background command ignores them, and so would the tests
        export VERIFY_RUN=$processes_mark
        "$@"
    ) &
    wait $!
}
