# shellcheck shell=bash
# Runs the tests of erlang-client: EUnit, Common Test, dialyzer and xref. Sourced by bin/verify
# after tools.sh. Expects $root, a peer that is built, and $otp_suites of otp.sh.

: "${root:?}"

# The oldest OTP that can run Common Test's suites: the module `peer` came with it.
erlang_least_otp=25

# The functions print lines "passed|failed|skipped <tab> test <tab> reason". The output of the tools
# goes to standard error.

# EUnit, with any Erlang and without rebar3.
erlang_unit_tests() {
    if tools_have_erlang; then
        rm -rf "$root/erlang-client/_build/test/eunit"
        erlang_run eunit "TEST-*.xml" ./eunit _build/test/eunit
    else
        erlang_line skipped eunit "needs Erlang"
    fi
}

# Common Test. $1 is empty for the usual cases, which dialyzer and xref follow. If it is long, the
# slow cases and nodes of other releases are tested too. If it is timing, only those cases run.
erlang_suites() {
    local otp
    if ! type -P rebar3 >/dev/null; then
        erlang_line skipped ct "rebar3 is missing (Debian: apt-get install rebar3)"
        return
    fi
    otp=$(erl -noshell -eval 'io:put_chars(erlang:system_info(otp_release)), halt().')
    if ((otp < erlang_least_otp)); then
        erlang_line skipped ct "OTP $otp (expected: $erlang_least_otp or newer)"
        return
    fi
    rm -rf "$root"/erlang-client/_build/test/{ct,otp-*}
    ERLANG_TESTS=$1 erlang_run ct junit_report.xml rebar3 ct --logdir _build/test/ct
    case $1 in
    '')
        (cd "$root/erlang-client" && outcome_of erlang-client.dialyzer "rebar3 dialyzer" rebar3 dialyzer)
        (cd "$root/erlang-client" && outcome_of erlang-client.xref "rebar3 xref" rebar3 xref)
        ;;
    long) erlang_other_releases ;;
    esac
}

# erlang_run NAME REPORTS COMMAND...: runs a command, and prints the outcomes in its reports, which
# are in the directory NAME of the tests.
erlang_run() {
    local status=0 found
    (cd "$root/erlang-client" && "${@:3}" </dev/null) >&2 || status=$?
    found=$(erlang_outcomes "$2" "$1")
    [[ ! $found ]] || printf '%s\n' "$found"
    if ((status != 0)) && ! grep -q '^failed' <<<"$found"; then
        erlang_line failed "$1" "${*:3} exited with $status"
    elif [[ ! $found ]]; then
        erlang_line failed "$1" "no tests were found"
    fi
}

# Prints the outcomes in the reports named $1, in the directory $2 of the tests. Leaves out
# set-ups and tear-downs that passed.
erlang_outcomes() {
    find "$root/erlang-client/_build/test/$2" -name "$1" -exec cat {} + 2>/dev/null |
        awk -f "$root/bin/test-lib/outcomes.awk" |
        awk -F '\t' -v who="erlang-client ($2)" \
            '!($1 == "passed" && $2 ~ /(init|end)_per_/) { print $1 "\t" who ":" $2 "\t" $3 }'
}

# Runs two suites again with nodes of the releases that otp_fetch has unpacked, and with modules
# compiled by these.
erlang_other_releases() {
    local suite otp ebin found
    for suite in ${otp_suites:?}; do
        otp=$root/target/otp/$suite ebin=$root/erlang-client/_build/otp/$suite
        if [[ ! -d $otp ]]; then
            erlang_line skipped "otp-$suite" "the Erlang of Debian $suite was not fetched"
            continue
        fi
        if ! erlang_compile "$otp" "$ebin" >&2; then
            erlang_line failed "otp-$suite" "does not compile"
            continue
        fi
        (cd "$root/erlang-client" && OTP_UNDER_TEST=$otp OTP_UNDER_TEST_EBIN=$ebin rebar3 ct \
            --suite apps/epmesh/test/epmesh_boot_SUITE.erl,apps/epmesh/test/epmesh_mesh_SUITE.erl \
            --logdir "$root/erlang-client/_build/test/otp-$suite" </dev/null) >&2
        found=$(erlang_outcomes junit_report.xml "otp-$suite")
        if [[ $found ]]; then
            printf '%s\n' "$found"
        else
            erlang_line failed "otp-$suite" "no tests were found"
        fi
    done
}

# Compiles what the tests need with the release $1 into $2; a warning is an error. Adds the module
# peer, which OTP 23 and 24 lack, if this system has its source; its warnings are ignored.
# shellcheck disable=SC2046 # find prints one file or none
erlang_compile() {
    local stdlib sources helpers=$root/erlang-client/apps/epmesh/test
    stdlib=$(erl -noshell -eval 'io:put_chars(code:lib_dir(stdlib)), halt().')
    mapfile -t sources < <(find "$root"/erlang-client/apps/*/src -name '*.erl')
    rm -rf "$2" && mkdir -p "$2" &&
        cp "$root/erlang-client/apps/epmesh/src/epmesh.app.src" "$2/epmesh.app" || return 1
    [[ ! -r $stdlib/src/peer.erl ]] || cp "$stdlib/src/peer.erl" "$2" || return 1
    "$root/bin/test-lib/otp-erl.sh" "$1" -noshell -eval '
        [Out | Files] = init:get_plain_arguments(),
        Strict = fun("peer.erl") -> []; (_) -> [warnings_as_errors] end,
        Compile = fun(F) ->
            compile:file(F, [{outdir, Out}, report | Strict(filename:basename(F))])
        end,
        halt(length([F || F <- Files, Compile(F) =:= error])).' \
        -extra "$2" "${sources[@]}" \
        "$helpers"/epmesh_{booting,listener,lookups,stopping}.erl $(find "$2" -name peer.erl)
}

erlang_line() {
    printf '%s\terlang-client.%s\t%s\n' "$1" "$2" "$3"
}
