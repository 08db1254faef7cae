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

# Prints the outcomes in Maven's reports.
outcomes_of_maven() {
    cat ./*/target/{surefire,failsafe}-reports/TEST-*.xml 2>/dev/null | awk -f bin/lib/outcomes.awk
}

# Prints the skipped and the failed tests of the file $1, with their reasons.
outcomes_reasons() {
    local kind
    for kind in skipped failed; do
        awk -F '\t' -v kind="$kind" '$1 == kind { print kind ": " $2 ": " $3 }' "$1"
    done
}

# Prints "N passed, N failed, N skipped" for the file $1.
outcomes_sum() {
    awk -F '\t' '{ n[$1]++ }
        END { printf "%d passed, %d failed, %d skipped\n", n["passed"], n["failed"], n["skipped"] }' "$1"
}

# Prints the seconds of each test class and each suite of Common Test, the slowest first.
outcomes_seconds() {
    {
        cat ./*/target/{surefire,failsafe}-reports/TEST-*.xml
        find erlang-client/_build/test/logs -name junit_report.xml -exec cat {} +
    } 2>/dev/null | grep -o '<testsuite [^>]*' |
        sed -n 's/.* name="\([^"]*\)" time="\([0-9.]*\)".*/\2 \1/p' |
        LC_ALL=C awk '{ printf "%7.1f s  %s\n", $1, $2 }' | LC_ALL=C sort -rn
}
