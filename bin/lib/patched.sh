# shellcheck shell=bash
# Applies a patch of the source to a built program. Sourced by bash after build.sh; expects $root
# and JAVA_HOME.

: "${root:?}"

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
    mapfile -t sources < <(sed -n 's:^--- a/::p' "$patch")
    for source in "${sources[@]}"; do
        mkdir -p "$work/$(dirname "$source")" && cp "$root/$source" "$work/$source" || return
    done
    (cd "$work" && git apply "$patch") || {
        echo "does not apply"
        return 1
    }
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
