# shellcheck shell=sh
# Builds the peer if it was never built or a source is newer. Sourced by the scripts in bin after
# jdk.sh; POSIX sh. Expects $root, the top of the source tree.
#
# Each build is copied to its own directory, registry-node/cli/target/run/N, and `current` points to
# the newest, so that a running peer keeps its jars during other builds.

: "${root:?}"

build_run=$root/registry-node/cli/target/run
build_modules="base gossip/replication gossip/network epmd-frontend registry-node/names
    registry-node/api registry-node/core registry-node/addons registry-node/addons/relay
    registry-node/addons/dns registry-node/addons/http registry-node/addons/tls registry-node/daemon
    registry-node/doctor registry-node/cli"

# How many older builds to keep for peers that still run from them.
build_kept=4

# Whether the newest build is newer than all sources. Directories count, so removed files do too.
build_is_current() {
    [ -f "$build_run/current/stamp" ] || return 1
    set -- "$root/pom.xml"
    for build_each in $build_modules; do
        for build_path in "$root/$build_each/pom.xml" "$root/$build_each/src/main"; do
            [ ! -e "$build_path" ] || set -- "$@" "$build_path"
        done
    done
    [ -z "$(find "$@" -newer "$build_run/current/stamp" -print | head -n 1)" ]
}

# Runs Maven, or its wrapper where Maven is missing or older than 3.10. The option lets Maven's own
# libraries run under a JDK 25 without warnings.
build_maven() {
    case $(mvn -B -v 2>/dev/null) in
    '' | *"Apache Maven 3."[0-9].*) build_mvn=$root/mvnw ;;
    *) build_mvn=mvn ;;
    esac
    MAVEN_OPTS="--sun-misc-unsafe-memory-access=allow $(build_home_option) ${MAVEN_OPTS:-}" \
        "$build_mvn" -B -ntp -Dstyle.color=never "$@"
}

# Java ignores HOME, so Maven would keep its repository in the account's home even if it cannot.
build_home_option() {
    build_home=$(getent passwd "$(id -u)" 2>/dev/null | cut -d : -f 6)
    [ -z "$build_home" ] || [ -w "$build_home" ] || [ -d "$build_home/.m2" ] ||
        printf '%s' "${HOME:+-Duser.home=$HOME}"
}

# Builds the module $1 and those that it needs, without tests. The rest are flags for Maven.
build_module() {
    build_maven -q -f "$root/pom.xml" package -Dmaven.test.skip=true -am -pl "$@" </dev/null >&2
}

# Builds target/archive/epmesh-VERSION.tar.gz. The arguments are flags for Maven.
build_archive() {
    mkdir -p "$build_run" && (build_lock && build_module :epmesh-cli -Parchive "$@" 9>&-) 9>"$build_run/lock"
}

# Locks the file of descriptor 9 until that is closed. macOS has Perl, but no flock.
build_lock() {
    if command -v flock >/dev/null; then
        flock 9
    elif command -v perl >/dev/null; then
        perl -MFcntl=:flock -e 'flock STDIN, LOCK_EX or die "flock: $!\n"' <&9
    fi
}

build_all() {
    echo "epmesh: building (first run, or a source file has changed) ..." >&2
    build_new=$build_run/$(date +%Y%m%dT%H%M%S).$$
    mkdir "$build_new" && : >"$build_new/stamp" || return 1
    rm -rf "$root/registry-node/cli/target/app"
    if ! build_module :epmesh-cli || ! cp "$root/registry-node/cli/target/app/"*.jar "$build_new/"; then
        rm -rf "$build_new"
        echo "epmesh: the build failed, see above." >&2
        return 1
    fi
    ln -sfn "${build_new##*/}" "$build_run/current"
    build_old=$(printf '%s\n' "$build_run"/[0-9]* | sort -r | tail -n +$((build_kept + 2)))
    [ -z "$build_old" ] || echo "$build_old" | while read -r build_dir; do rm -rf "$build_dir"; done
}

# Sets $app, the directory of the jars, and builds them if necessary. Simultaneous starts
# build only once.
build_if_needed() {
    if ! build_is_current; then
        mkdir -p "$build_run" || return 1
        (
            build_lock
            build_is_current || build_all 9>&-
        ) 9>"$build_run/lock" || return 1
    fi
    # shellcheck disable=SC2034 # for the caller
    app=$(cd "$build_run/current" && pwd -P)
}

# Compiles the Erlang client into $app/erlang, for "run", "demo", "shell" and "env --client",
# unless it is current. Without Erlang nothing could use it.
build_client() (
    command -v erlc >/dev/null 2>&1 || return 0
    exec 9<"$app" && build_lock
    build_stamp=$app/erlang.stamp
    if [ ! -f "$build_stamp" ] ||
        [ -n "$(find "$root"/erlang-client/apps/*/src -newer "$build_stamp")" ]; then
        "$root/erlang-client/compile" "$app/erlang" && : >"$build_stamp"
    fi
)

# Builds what epmesh needs to run with these arguments, and prints the directory of the jars.
build_for_command() {
    app=${EPMESH_APP:-}
    [ -n "$app" ] || build_if_needed || return
    case "$* " in
    run\ * | env\ *--client*) build_client || return ;;
    demo\ * | shell\ *) [ ! -w "$app" ] || build_client || : ;; # it says so if it must do without
    esac
    printf '%s\n' "$app"
}

# Copies the program in directory $1 to $2. The class archives need the jars' times. Netty's native
# libraries are left out: each is there for a moment while a peer starts, and cp would miss it.
build_copy() {
    mkdir -p "$2" && cp -p "$1"/*.jar "$2" || return 1
    for build_file in "$1"/*.jsa; do
        [ ! -f "$build_file" ] || cp -p "$build_file" "$2" || return 1
    done
}
