# shellcheck shell=bash
# Tests the packages. Sourced by bin/verify, whose $root it uses; bash. The functions print
# outcomes, and leave all other output in target/packages-NAME.log. The end of a failed test's log
# also goes to standard error.

: "${root:?}"

packages=$root/target/package

packages_outcome() { printf '%s\tpackages.%s\t%s\n' "$1" "$2" "${3:-}"; }

# packages_try NAME COMMAND...: runs a test, which exits with 77 if it cannot run here.
packages_try() {
    local log=target/packages-$1.log code=0
    "${@:2}" </dev/null >"$root/$log" 2>&1 || code=$?
    case $code in
    0) packages_outcome passed "$1" ;;
    77) packages_outcome skipped "$1" "$(sed -n '$s/^skipped: //p' "$root/$log")" ;;
    *) packages_outcome failed "$1" "see $log" && tail -v -n 20 "$log" >&2 ;;
    esac
    return "$code"
}

# Makes the packages again, and compares them. Keeps both if they differ. The JVM's class archives
# are left out of the comparison: they differ each time, so the second build copies the first's.
packages_repeat() {
    local first file code=0
    first=$(mktemp -d "$root/target/first.XXXXXX")
    cp "$packages"/epmesh* "$first/"
    mkdir "$first/tree"
    tar -C "$first/tree" -xzf "$first"/*.tar.gz --strip-components=1
    "$root/bin/package" --classes "$first/tree/lib" || code=1
    for file in "$first"/epmesh*; do
        cmp "$file" "$packages/${file##*/}" || code=1
    done
    ((code)) || rm -rf "$first"
    return "$code"
}

packages_tests() {
    local name deb
    packages_try made "$root/bin/package" || return
    packages_try sameBytesTwice packages_repeat
    packages_try docker "$root/packaging/test/docker" "$packages"
    packages_try compose "$root/packaging/test/compose" "$packages"
    deb=$(compgen -G "$packages/*.deb")
    for name in deb releases stock rights units config-check install dependents cluster production upgrade tls contents; do
        if [[ $deb ]]; then
            packages_try "$name" "$root/packaging/test/$name" "$deb"
        else
            packages_outcome skipped "$name" "dpkg-deb not found, so there is no .deb"
        fi
    done
}

# Makes the packages, and runs the one script $1 on them.
packages_test() {
    packages_try made "$root/bin/package" && packages_try "$1" "$root/packaging/test/$1" "$packages"
}
