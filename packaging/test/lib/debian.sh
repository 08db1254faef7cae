# shellcheck shell=bash
# Makes Debians for the tests of the packages. Sourced after checks.sh; bash.

suite=bookworm

# What builds releases. rebar3 is copied from this machine, because its package needs a desktop's
# libraries, which debootstrap cannot configure.
# shellcheck disable=SC2034 # for the tests
debian_builder=erlang-base,erlang-syntax-tools,elixir,iproute2,procps,adduser

# debian_base FILE PACKAGES: makes the archive of a Debian with these packages, unless it exists.
# Expects $work, a directory for temporary files.
debian_base() {
    [[ ! -r $1 ]] || return 0
    type -P debootstrap >/dev/null || skip "needs debootstrap (Debian: apt-get install debootstrap)"
    echo "building $1 (only needed once) ..."
    : "${work:?}"
    if debootstrap --variant=minbase --include="$2" "$suite" "$work/base" >"$work/log" 2>&1; then
        rm -rf "$work/base/var/cache/apt/archives"/*.deb "$work/base/var/lib/apt/lists"/*
        mkdir -p "$(dirname "$1")"
        tar -C "$work/base" -cf "$1.new" . && mv "$1.new" "$1"
    fi
    tail -n 3 "$work/log" | sed 's/^/debootstrap: /' >&2
    rm -rf --one-file-system "$work/base" "$work/log"
    [[ -r $1 ]] || skip "debootstrap failed: cannot fetch Debian's packages"
}

# Makes the .deb $2 with the files of $1 and a higher version.
debian_next() {
    local tree
    tree=$(mktemp -d)
    dpkg-deb -R "$1" "$tree/next"
    sed -i 's/^Version: .*/&.1/' "$tree/next/DEBIAN/control"
    dpkg-deb --root-owner-group -Znone -b "$tree/next" "$2" >/dev/null
    rm -rf "$tree"
}
