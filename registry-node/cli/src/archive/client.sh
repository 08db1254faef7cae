# shellcheck shell=sh
# Compiles the Erlang client of the archive into the directory $1. Maven runs it in cli.
set -eu

command -v erlc >/dev/null || {
    echo "epmesh: erlc not found. Install Erlang, or build the archive without the Erlang client:" \
        "-Depmesh.client.skip" >&2
    exit 2
}
otp=$(erl -noinput -eval 'io:put_chars(erlang:system_info(otp_release)), halt().')
[ "$otp" = 25 ] || echo "epmesh: the Erlang client is compiled by OTP $otp (expected: 25)," \
    "so it may not load on all releases that docs/erlang-client.md names" >&2
exec ../../erlang-client/compile "$1"
