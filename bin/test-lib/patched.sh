# shellcheck shell=bash
# Applies a patch of the source to a built program. Sourced by bash after build.sh; expects $root
# and JAVA_HOME.

: "${root:?}"

# Writes the sources that patch $1 changes to the tree $2, and lists them in $2/patched. Prints the
# reason if it fails.
patched_sources() {
    "$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 "$root/bin/test-lib/Patch.java" \
        "$root" "$2" "$1" >"$2/patched" || {
        echo "does not apply"
        return 1
    }
}

# Copies the program in directory $2 to $3, and replaces the classes whose sources patch $1 changes.
# Prints the reason if it fails. javac copies a constant into the classes that use it, so a patch
# that changes one must change these too. $4 may name a further jar to compile with.
patched_app() {
    local patch=$1 from=$2 to=$3 work outcome
    work=$(mktemp -d) || return
    patched_in "$work" "$patch" "$from" "$to" "${4:-}"
    outcome=$?
    rm -rf "$work"
    return "$outcome"
}

patched_in() {
    local work=$1 patch=$2 from=$3 to=$4 module source sources=()
    build_copy "$from" "$to" || return
    patched_sources "$patch" "$work" || return
    mapfile -t sources <"$work/patched"
    # Together, because the patched sources may need each other.
    (cd "$work" && "$JAVA_HOME/bin/javac" -nowarn -proc:none -d classes -cp "$from/*${5:+:$5}" \
        "${sources[@]}") || {
        echo "does not compile"
        return 1
    }
    for source in "${sources[@]}"; do
        module=${source%%/src/*}
        "$JAVA_HOME/bin/jar" --update --file "$to"/epmesh-*"${module##*/}"-[0-9]*.jar \
            -C "$work/classes" "$(dirname "${source#*/src/main/java/}")" || return
    done
}
