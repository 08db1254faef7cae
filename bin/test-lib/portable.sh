# shellcheck shell=bash
# Tests the archive without a runtime on other kinds of systems. Sourced by bin/verify after build.sh
# and packages.sh; bash. The functions print outcomes, like those of packages.sh.

: "${root:?}"

# Builds the archive again, in another directory, time zone and umask, and compares the two.
portable_repeat() (
    copy=$(mktemp -d) || exit
    trap 'rm -rf "$copy"' EXIT
    umask 002 # a stricter one than 022 shows in the modes inside Maven's jars
    git ls-files -z | tar -cf - --null -T - | tar -xmf - --no-same-permissions -C "$copy" &&
        (cd "$copy" && TZ=Asia/Tokyo build_maven -q -Parchive -pl :epmesh-cli -am) &&
        cmp "$root"/target/archive/*.tar.gz "$copy"/target/archive/*.tar.gz
)

# Builds the archive, and runs the script $1 of packaging/test on it.
portable_test() {
    packages_try archive build_archive &&
        packages_try "$1" "$root/packaging/test/$1" "$root"/target/archive/*.tar.gz
}

portable_tests() {
    portable_test busybox
    packages_try sameArchiveTwice portable_repeat
}
