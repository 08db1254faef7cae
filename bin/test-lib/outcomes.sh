# shellcheck shell=bash
# Makes and sums up outcomes: lines "passed|failed|skipped <tab> test <tab> reason". Sourced by
# bin/verify, at the top of the source tree.

# outcome_of TEST HINT COMMAND...: runs the command as a test. Its output goes to standard error.
outcome_of() {
    if "${@:3}" </dev/null >&2; then
        printf 'passed\t%s\t\n' "$1"
    else
        printf 'failed\t%s\t%s\n' "$1" "$2"
    fi
}

# Prints Maven's reports of the given modules.
outcomes_reports() {
    local module
    for module; do
        cat "$module"/target/{surefire,failsafe}-reports/TEST-*.xml 2>/dev/null
    done
}

# Prints the outcomes in them.
outcomes_of_maven() {
    outcomes_reports "$@" | awk -f bin/test-lib/outcomes.awk
}

# Prints each reason for which the file $1 has skipped tests, and then each failed test.
outcomes_reasons() {
    awk -F '\t' '$1 == "skipped" { n[$3]++ } END { for (why in n) print "skipped " n[why] ": " why }' \
        "$1" | sort -t : -k 2
    awk -F '\t' '$1 == "failed" { print "failed: " $2 ": " $3 }' "$1"
}

# Prints "N passed, N failed, N skipped" for the file $1.
outcomes_sum() {
    awk -F '\t' '{ n[$1]++ }
        END { printf "%d passed, %d failed, %d skipped\n", n["passed"], n["failed"], n["skipped"] }' "$1"
}

# Prints the seconds of each test class in Maven's reports of the given modules.
outcomes_seconds_of_maven() {
    outcomes_reports "$@" | outcomes_seconds
}

# The same for each suite of Common Test.
outcomes_seconds_of_erlang() {
    find erlang-client/_build/test/ct -name junit_report.xml -exec cat {} + 2>/dev/null |
        outcomes_seconds
}

outcomes_seconds() {
    grep -o '<testsuite [^>]*' | sed -n 's/.* name="\([^"]*\)" time="\([0-9.]*\)".*/\2 \1/p' |
        LC_ALL=C awk '{ printf "%7.1f s  %s\n", $1, $2 }'
}
