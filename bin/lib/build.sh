# shellcheck shell=sh
# Builds the peer if it was never built or a source is newer. Sourced by the scripts in bin after
# jdk.sh; POSIX sh. Expects $root, the top of the source tree.
#
# Each build is copied to its own directory, cli/target/run/N, and `current` points to the
# newest, so that a running peer keeps its jars during other builds.

: "${root:?}"

build_run=$root/cli/target/run
build_modules="base gossip epmd-frontend relay names registry-node cli"

# How many older builds to keep for peers that still run from them.
build_kept=4

# Whether the newest build is newer than all sources. Directories count, so removed files do too.
build_is_current() {
    [ -f "$build_run/current/stamp" ] || return 1
    set -- "$root/pom.xml"
    for build_module in $build_modules; do
        [ ! -f "$root/$build_module/pom.xml" ] ||
            set -- "$@" "$root/$build_module/pom.xml" "$root/$build_module/src/main"
    done
    [ -z "$(find "$@" -newer "$build_run/current/stamp" -print | head -n 1)" ]
}

build_all() {
    command -v mvn >/dev/null 2>&1 || {
        echo "epmesh needs Maven for its first build (Debian: apt-get install maven)." >&2
        return 1
    }
    echo "epmesh: building (first run, or a source file has changed) ..." >&2
    build_new=$build_run/$(date +%Y%m%dT%H%M%S).$$
    mkdir "$build_new" && : >"$build_new/stamp" || return 1
    rm -rf "$root/cli/target/app"
    # The option lets Maven's own libraries run under a JDK 25 without warnings.
    if ! MAVEN_OPTS="--sun-misc-unsafe-memory-access=allow ${MAVEN_OPTS:-}" \
        mvn -B -q -ntp -f "$root/pom.xml" -pl cli -am package \
        -Dstyle.color=never -Dmaven.test.skip=true </dev/null >&2 ||
        ! cp "$root/cli/target/app/"*.jar "$build_new/"; then
        rm -rf "$build_new"
        echo "epmesh: the build failed, see above." >&2
        return 1
    fi
    ln -sfn "${build_new##*/}" "$build_run/current"
    build_old=$(printf '%s\n' "$build_run"/[0-9]* | sort -r | tail -n +$((build_kept + 2)))
    [ -z "$build_old" ] || echo "$build_old" | while read -r build_dir; do rm -rf "$build_dir"; done
}

# Sets $app, the directory of the jars, and builds them if necessary. With flock, simultaneous
# starts build only once.
build_if_needed() {
    if ! build_is_current; then
        mkdir -p "$build_run" || return 1
        (
            if command -v flock >/dev/null 2>&1; then flock 9; fi
            build_is_current || build_all 9>&-
        ) 9>"$build_run/lock" || return 1
    fi
    # shellcheck disable=SC2034 # for the caller
    app=$(cd "$build_run/current" && pwd -P)
}

# Compiles the Erlang client into $app/erlang, for "run" and "env --client", unless it is current.
# Without Erlang nothing could use it.
build_client() (
    command -v erlc >/dev/null 2>&1 || return 0
    if command -v flock >/dev/null 2>&1; then exec 9<"$app" && flock 9; fi
    for build_source in "$root"/erlang-client/apps/*; do
        build_ebin=$app/erlang/${build_source##*/}/ebin
        build_file=$build_ebin/${build_source##*/}.app
        if [ ! -f "$build_file" ] || [ -n "$(find "$build_source/src" -newer "$build_file")" ]; then
            mkdir -p "$build_ebin" &&
                erlc -o "$build_ebin" "$build_source"/src/*.erl </dev/null >&2 &&
                cp "$build_source"/src/*.app.src "$build_file" || return 1
        fi
    done
)

# Copies the program in directory $1 to $2. The class archives need the jars' times. Netty's native
# libraries are left out: each is there for a moment while a peer starts, and cp would miss it.
build_copy() {
    mkdir -p "$2" && cp -p "$1"/*.jar "$2" || return 1
    for build_archive in "$1"/*.jsa; do
        [ ! -f "$build_archive" ] || cp -p "$build_archive" "$2" || return 1
    done
}
