# shellcheck shell=bash
# Fetches other releases of Erlang, and programs that only tests need, without installing them.
# Sourced by bin/verify. The functions otp_fetch* take the directory for them.

# From each suite: erlang-base, and what it needs to run in its own root directory.
otp_suites="bullseye trixie sid"
otp_packages="erlang-base libc6 libgcc-s1 libstdc++6 libsystemd0 libtinfo6 zlib1g libsctp1 libcap2 dash"
otp_mirror=http://deb.debian.org/debian
otp_keyring=/usr/share/keyrings/debian-archive-keyring.gpg

# apt-get with its own lists, cache and sources in $otp, so that the system's do not change.
otp_apt() {
    apt-get -qq -o Dir::Etc::sourcelist="$otp/apt/sources.list" -o Dir::Etc::sourceparts=- \
        -o Dir::State="$otp/apt/state" -o Dir::Cache="$otp/apt/cache" \
        -o Dir::State::status="$otp/apt/status" -o APT::Sandbox::User=root "$@"
}

# Prepares otp_apt for these suites.
otp_apt_sources() {
    local suite
    mkdir -p "$otp"/apt/{state/lists/partial,cache/archives/partial}
    : >"$otp/apt/status"
    for suite; do
        echo "deb [signed-by=$otp_keyring] $otp_mirror $suite main"
    done >"$otp/apt/sources.list"
}

# Unpacks suite $1 into $otp/$1, with a script `erl`.
otp_unpack() {
    local root=$otp/$1.new debs=$otp/apt/debs/$1 deb bin
    rm -rf "$root" "$debs"
    mkdir -p "$root"/{etc,dev,tmp} "$debs"
    # shellcheck disable=SC2046,SC2086 # split on purpose
    (cd "$debs" && otp_apt download $(printf "%s/$1 " $otp_packages)) || return 1
    if [[ $1 != bullseye ]]; then # where other packages make these links
        mkdir -p "$root"/usr/{bin,lib,lib64}
        ln -s usr/bin usr/lib usr/lib64 "$root"
    fi
    for deb in "$debs"/*.deb; do
        dpkg-deb -x "$deb" "$root" || return 1
    done
    ln -sf dash "$root/bin/sh"
    echo "hosts: files" >"$root/etc/nsswitch.conf"
    bin=/usr/lib/erlang/$(basename "$root"/usr/lib/erlang/erts-*)/bin
    cat >"$root/erl" <<EOF
# Runs erl below its root; for a mount namespace of one's own.
root=\$(dirname "\$0")
mount --bind /dev "\$root/dev" && cp /etc/hosts "\$root/etc/hosts" || exit
export ROOTDIR=/usr/lib/erlang BINDIR=$bin EMU=beam PROGNAME=erl HOME=/tmp
exec chroot "\$root" $bin/erlexec "\$@"
EOF
    rm -rf "${otp:?}/$1" && mv "$root" "$otp/$1"
}

# Fetches missing suites. One that is not available is left out, and its tests are skipped.
otp_fetch() {
    local otp suite
    [[ -r $otp_keyring ]] && command -v dpkg-deb >/dev/null || return 0
    # apt looks for a relative path under its own directories, such as /etc/apt.
    otp=$(mkdir -p "$1" && cd "$1" && pwd -P) || return
    # shellcheck disable=SC2086 # split on purpose
    otp_apt_sources $otp_suites
    local updated=
    for suite in $otp_suites; do
        [[ ! -d $otp/$suite ]] || continue
        [[ $updated ]] || otp_apt update || return 0
        updated=yes
        otp_unpack "$suite" || echo "verify: cannot fetch the Erlang of Debian $suite"
    done
}

# Unpacks the packages $1 of this system's suite into $otp/$2, without installing them.
otp_unpack_own() {
    local debs=$otp/apt/debs/$2 deb
    rm -rf "$debs" "$otp/$2.new"
    mkdir -p "$debs"
    # shellcheck disable=SC2086 # split on purpose
    (cd "$debs" && apt-get -qq -o APT::Sandbox::User=root download $1) || return 1
    for deb in "$debs"/*.deb; do
        dpkg-deb -x "$deb" "$otp/$2.new" || return 1
    done
    mv "$otp/$2.new" "$otp/$2"
}

# JInterface, a small jar. Installing its package would install a JDK too.
otp_fetch_jinterface() {
    local otp=$1
    [[ -e /usr/share/java/OtpErlang.jar || -d $otp/jinterface ]] ||
        otp_unpack_own erlang-jinterface jinterface
}

# promtool. Installing its package would start a server.
otp_fetch_promtool() {
    local otp=$1
    type -P promtool >/dev/null || [[ -d $otp/prometheus ]] ||
        otp_unpack_own prometheus prometheus
}

# BusyBox. Installing its package would rebuild the machine's initramfs.
otp_fetch_busybox() {
    local otp=$1
    [[ -d $otp/busybox ]] || otp_unpack_own busybox busybox
}

# qemu, and Debian 13's Java for ARM64 with its libraries. Installing qemu would register it with the
# kernel.
otp_fetch_arm() {
    local otp=$1 each arm=(-o APT::Architecture=arm64 -o APT::Architectures=arm64)
    [[ -d $otp/qemu ]] || otp_unpack_own qemu-user-static qemu || return
    [[ ! -d $otp/arm64 ]] || return 0
    otp=$(cd "$1" && pwd -P)/arm64.new
    rm -rf "$otp"
    otp_apt_sources trixie
    otp_apt "${arm[@]}" update && (cd "$otp/apt" && otp_apt "${arm[@]}" download \
        openjdk-25-jre-headless libc6 libgcc-s1 libstdc++6 zlib1g) || return
    for each in "$otp"/apt/*.deb; do
        dpkg-deb -x "$each" "$otp" || return
    done
    # Java's configuration is linked to /etc.
    find "$otp" -lname '/*' | while read -r each; do
        ln -sfnr "$otp$(readlink "$each")" "$each"
    done
    ln -s usr/lib "$otp/lib" && rm -r "$otp/apt" && mv "$otp" "${otp%.new}"
}

# Installs the missing libraries of the packages $1... It names no others: apt would upgrade them.
otp_install_libraries() {
    local library missing=()
    while read -r library; do
        dpkg -s "$library" 2>/dev/null | grep -q '^Status: .* installed' || missing+=("$library")
    done < <(apt-cache depends "$@" | sed -n 's/^ *Depends: \(lib.*\)$/\1/p' | grep -v llvm | sort -u)
    ((${#missing[@]} == 0)) || debian_install "${missing[@]}"
}

# PostgreSQL. Installing its package would start a server, so only its libraries are installed.
otp_fetch_postgresql() {
    local otp=$1 server client
    [[ ! -d $otp/postgresql ]] || return 0
    server=$(apt-cache depends postgresql | grep -Eom 1 'postgresql-[0-9]+') || return
    client=${server/-/-client-}
    otp_install_libraries "$server" "$client" && otp_unpack_own "$server $client" postgresql
}

# PgBouncer, in the same way.
otp_fetch_pgbouncer() {
    local otp=$1
    [[ ! -d $otp/pgbouncer ]] || return 0
    otp_install_libraries pgbouncer && otp_unpack_own pgbouncer pgbouncer
}

# RabbitMQ, with its scripts in $otp/rabbitmq/sbin. Installing its package would start it.
otp_fetch_rabbitmq() {
    local otp=$1
    [[ ! -d $otp/rabbitmq ]] || return 0
    otp_unpack_own rabbitmq-server rabbitmq-package || return
    (cd "$otp" && ln -sfn rabbitmq-package/usr/lib/rabbitmq/lib/rabbitmq_server-* rabbitmq)
}

# ejabberd, with the Erlang libraries that only it needs. Installing its package would start it.
otp_fetch_ejabberd() {
    local otp=$1 libraries
    [[ ! -d $otp/ejabberd ]] || return 0
    libraries=$(apt-cache depends ejabberd | sed -n 's/^ *Depends: \(erlang-.*\)$/\1/p' |
        grep -E -- '-(p1-.*|base64url|goldrush|idna|jiffy|jose|lager|unicode-util-compat)$') || return
    otp_unpack_own "ejabberd $libraries" ejabberd
}

# Makes the environment $otp/$2 of the conda-forge packages $3..., with its programs in bin. It
# cannot be moved. The file `fetched` in it says that it is complete; without that file, as on a
# machine without micromamba, its tests are skipped.
otp_fetch_conda() {
    local prefix
    prefix=$(mkdir -p "$1" && cd "$1" && pwd -P)/$2 || return
    shift 2
    [[ $(cat "$prefix/fetched" 2>/dev/null) != "$*" ]] || return 0
    type -P micromamba >/dev/null || return 0
    rm -rf "$prefix"
    micromamba create --yes --quiet --prefix "$prefix" --override-channels --channel conda-forge \
        "$@" && echo "$*" >"$prefix/fetched"
}

# The newest Erlang and Elixir that the client supports, in $otp/newest/bin.
otp_fetch_newest() {
    otp_fetch_conda "$1" newest erlang=29 elixir=1.19
}
