# shellcheck shell=bash
# Makes class archives for the peer and its commands, and the lists of their classes. Sourced by
# bin/package, bin/verify and bin/bench after jdk.sh; bash.

: "${root:?}"

# Writes the classes that peers and commands load to peer.classes and commands.classes in $1. The
# rest are the jar, and the virtual machine's command.
archive_train() {
    "$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 "$root/bin/build-lib/ArchiveTraining.java" "$@"
}

# Makes archive $2 of the classes in $1. The rest: the virtual machine's command, --, and the jar.
archive_dump() {
    local list=$1 archive=$2 java=()
    shift 2
    while [[ $1 != -- ]]; do java+=("$1") && shift; done
    env -u JDK_JAVA_OPTIONS -u JAVA_TOOL_OPTIONS -u _JAVA_OPTIONS \
        "${java[@]}" -Xshare:dump -XX:+AOTClassLinking -XX:SharedClassListFile="$list" \
        -XX:SharedArchiveFile="$archive" -Xlog:disable -Xlog:all=error:stderr -jar "$2"
}

# Makes archives next to the jars in $1, for bin/epmesh.
archive_build() {
    local jar each
    local java=("$JAVA_HOME/bin/java" "@$root/bin/lib/java.options")
    jar=$(echo "$1"/epmesh-cli-*.jar)
    [[ -e $1/peer.jsa ]] && return
    archive_train "$1" "$jar" "${java[@]}" || return
    for each in commands peer; do
        archive_dump "$1/$each.classes" "$1/$each.new" "${java[@]}" -- "$jar" || return
        mv "$1/$each.new" "$1/$each.jsa"
    done
}
