# shellcheck shell=bash
# Compiles the Erlang client for a package. Sourced by bin/package; bash.

# Compiles the applications of the source tree $1 into $2/NAME/ebin, so that ERL_LIBS can name the
# directory $2. +deterministic: the same sources make the same bytes.
client_make() {
    local source ebin modules
    for source in "$1"/erlang-client/apps/*; do
        ebin=$2/${source##*/}/ebin
        mkdir -p "$ebin"
        erlc +deterministic -o "$ebin" "$source"/src/*.erl || return
        # Releases need the list of modules.
        modules=$(cd "$ebin" && printf "'%s', " *.beam)
        modules=${modules//.beam/}
        sed "s/{modules, \[\]}/{modules, [${modules%, }]}/" "$source"/src/*.app.src \
            >"$ebin/${source##*/}.app"
    done
}
