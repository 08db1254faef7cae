# shellcheck shell=bash
# Builds the previous release for the tests that upgrade from it or compare with it. Sourced by
# bin/verify, whose $root it uses; bash.

: "${root:?}"

# Builds the packages of the commit $1 in the directory $2, unless they are there.
releases_build() {
    local commit=$1 directory=$2
    [[ ! -d $directory/unpacked ]] || return 0
    if ! git -C "$root" cat-file -e "$commit^{commit}"; then
        echo "This clone lacks the release $commit. Run git fetch --unshallow, or set" \
            "OLDER_PACKAGE and OLDER_DEB."
        return 1
    fi
    rm -rf "$directory"
    mkdir -p "$directory/source" "$directory/unpacking"
    git -C "$root" archive "$commit" | tar -x -C "$directory/source" &&
        env -u EPMESH_APP "$directory/source/bin/package" &&
        mv "$directory"/source/target/package/epmesh* "$directory" &&
        rm -rf "$directory/source" &&
        tar -xzf "$directory"/*.tar.gz -C "$directory/unpacking" --strip-components=1 &&
        mv "$directory/unpacking" "$directory/unpacked"
}

# releases_provide VARIABLE: sets OLDER_PACKAGE or OLDER_DEB, unless the caller has. Never in a
# subshell.
releases_provide() {
    local commit directory
    [[ ! ${!1:-} ]] || return 0
    commit=$(tail -n 1 "$root/packaging/releases.tsv" | cut -f 2)
    directory=$root/target/releases/$commit
    releases_build "$commit" "$directory" || return
    case $1 in
    OLDER_PACKAGE) export OLDER_PACKAGE=$directory/unpacked ;;
    OLDER_DEB) OLDER_DEB=$(compgen -G "$directory/*.deb") && export OLDER_DEB ;;
    esac
}
