# shellcheck shell=bash
# Runs the steps of bin/verify. Each has its own log, target/NAME.log, and prints one line when it
# ends, with details only if it failed. Sourced after outcomes.sh, at the top of the source tree.
# Expects $outcomes, the file that collects the outcomes of all steps.

: "${outcomes:?}"

# How much of a failed step's log is shown.
step_most_lines=80

# step_prepare NAME COMMAND...: runs a command that is no test, in this shell. Returns its exit code.
step_prepare() {
    local name=$1 start=$SECONDS
    if "${@:2}" </dev/null >"target/$name.log" 2>&1; then
        step_line ok "$name" "$start"
    else
        step_line FAILED "$name" "$start" && step_log "$name" && return 1
    fi
}

# step_test NAME COMMAND...: runs a command that prints outcomes, and logs to standard error.
step_test() {
    local name=$1 start=$SECONDS found=target/$1.tsv report
    "${@:2}" </dev/null >"$found" 2>"target/$name.log"
    [[ -s $found ]] || printf 'failed\t%s\tno test has run\n' "$name" >"$found"
    cat "$found" >>"$outcomes"
    if grep -q ^failed "$found"; then
        report=$(step_line FAILED "$name" "$start" "$(outcomes_sum "$found")" && step_log "$name")
    elif grep -q ^passed "$found"; then
        report=$(step_line ok "$name" "$start" "$(outcomes_sum "$found")")
    else
        report=$(step_line skipped "$name" "$start" "$(outcomes_sum "$found")")
    fi
    rm "$found"
    echo "$report" # at once, because other steps print too
}

# step_line RESULT NAME START [TEXT]
step_line() {
    printf '%-7s %5d s  %s\n' "$1" $((SECONDS - $3)) "${4:+$(printf '%-14s' "$2") }${4:-$2}"
}

# Prints Maven's errors in the log of the step $1, or the end of the log if it has none.
step_log() {
    local log=target/$1.log
    {
        if grep -q '^\[ERROR\]' "$log"; then
            grep -Ev $'^\tat (org|java)|^$' "$log" | grep -A 8 '^\[ERROR\]' |
                head -n "$step_most_lines"
        else
            tail -n "$step_most_lines" "$log"
        fi
        echo "(all of it is in $log)"
    } | cut -c 1-400 | sed 's/^/    /'
}
