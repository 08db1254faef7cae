# shellcheck shell=bash
# Reports and counts the checks in the tests of the packages. Sourced; bash.

# Ends a test that cannot run here, with the reason.
skip() {
    echo "skipped: $1"
    exit 77
}

# Ends a test that has failed. The function evidence, if there is one, prints logs.
fail() {
    echo "FAILED: $1"
    ! declare -F evidence >/dev/null || evidence
    exit 1
}

passed=0
ok() {
    echo "ok: $1"
    passed=$((passed + 1))
}

# check TEXT COMMAND...: checks that the command succeeds
check() {
    "${@:2}" >/dev/null 2>&1 || fail "$1"
    ok "$1"
}

# within SECONDS TEXT COMMAND...: checks that the command succeeds within this time
within() {
    local deadline=$((SECONDS + $1))
    until "${@:3}" >/dev/null 2>&1; do
        ((SECONDS <= deadline)) || fail "$2"
        sleep 0.1
    done
    ok "$2"
}

refuses() { ! "$@"; }

# Prints a policy-rc.d that exits with $1 when a package asks whether it may start a service: 0
# allows it, 101 forbids it.
policy() { printf '#!/bin/sh\nexit %s\n' "$1"; }

# Prints the comment at the top of the script $0.
usage() {
    sed -n '2,/^set/{/^#/s/^# \{0,1\}//p}' "$0" >&2
    exit 2
}
