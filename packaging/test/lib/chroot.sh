# shellcheck shell=bash
# A host without systemd, for tests of the packages: a directory with a Debian, in its own
# namespaces (mounts, processes, network, host name). Sourced after checks.sh and debian.sh; bash.
# Expects $here, the directory of the test.

: "${here:?}"

# Programs of this machine that the Debian gets too.
chroot_programs=()

# Runs the script $0 again in new namespaces, as "$0 --enter WORK". The Debian has the packages to
# test in /root: epmesh.deb, next.deb with a higher version, and older.deb if OLDER_DEB is set.
#   chroot_begin DEFAULT_BASE PACKAGES DEB [BASE.tar]
chroot_begin() {
    local root deb base code=0
    root=$(cd "$here/../.." && pwd -P)
    deb=$(readlink -e "$3") || { echo "$(basename "$0"): $3 (expected: a .deb)" >&2 && exit 2; }
    base=${4:-$root/target/debian/$1}
    ((EUID == 0)) || skip "needs root, to unpack a Debian and create namespaces"
    unshare -m -n -p -u -f true 2>/dev/null || skip "cannot create namespaces"
    mkdir -p "$root/target"
    work=$(mktemp -d "$root/target/debian.XXXXXX")
    trap 'rm -rf --one-file-system "$work"' EXIT
    debian_base "$base" "$2"
    tar -C "$work" -xf "$base"
    cp "$deb" "$work/root/epmesh.deb"
    debian_next "$deb" "$work/root/next.deb"
    [[ ! ${OLDER_DEB:-} ]] || cp "$OLDER_DEB" "$work/root/older.deb"
    ((${#chroot_programs[@]} == 0)) || cp "${chroot_programs[@]}" "$work/usr/bin/"
    cp "$0" "$work/root/test"
    cp -R "$here/lib" "$work/root/lib"
    # All processes end with the namespace, and its mounts with them.
    timeout -vk 5 300 unshare -m -n -p -u -i -f --kill-child bash "$work/root/test" --enter "$work" ||
        code=$?
    exit "$code"
}

# Runs the script once more in the Debian $1, with the argument --inside.
chroot_enter() {
    mount --make-rprivate /
    mount -t proc proc "$1/proc"
    mount --rbind /dev "$1/dev"
    ip link set lo up
    hostname rabbit1
    printf '127.0.0.1 localhost rabbit1\n' >"$1/etc/hosts"
    # Without an init system a package starts nothing, unless a policy allows it.
    policy 0 >"$1/usr/sbin/policy-rc.d"
    chmod 755 "$1/usr/sbin/policy-rc.d"
    exec env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C.UTF-8 HOME=/root \
        DEBIAN_FRONTEND=noninteractive chroot "$1" bash /root/test --inside
}

dpkg_quiet() { dpkg "$@" >/root/dpkg.log 2>&1 || fail "dpkg $*"; }
