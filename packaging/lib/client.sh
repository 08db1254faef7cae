# shellcheck shell=bash
# Compiles the Erlang client for a package. Sourced by bin/package; bash.

# Compiles the applications of the source tree $1 into $2/NAME/ebin, so that ERL_LIBS can name the
# directory $2. +deterministic: the same sources make the same bytes. The sources come along for
# releases of OTP that do not load this build.
client_make() {
    local source ebin modules otp
    otp=$(erl -noshell -eval 'io:put_chars(erlang:system_info(otp_release)), halt().') || return
    [[ $otp == 25 ]] || echo "package: the Erlang client is compiled by OTP $otp (expected: 25)," \
        "so it may not load on all releases that docs/erlang-client.md names" >&2
    for source in "$1"/erlang-client/apps/*; do
        ebin=$2/${source##*/}/ebin
        mkdir -p "$ebin"
        cp -R "$source/src" "$ebin/.." || return
        erlc +deterministic -o "$ebin" "$source"/src/*.erl || return
        # Releases need the list of modules.
        modules=$(cd "$ebin" && printf "'%s', " *.beam)
        modules=${modules//.beam/}
        sed "s/{modules, \[\]}/{modules, [${modules%, }]}/" "$source"/src/*.app.src \
            >"$ebin/${source##*/}.app"
    done
}
