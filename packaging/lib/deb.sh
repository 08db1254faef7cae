# shellcheck shell=bash
# Prepares what jdeb cannot make for the .deb. Sourced by bin/package, whose variables it uses; bash.

# Prints the package of the library $1, and its first version that has the symbol version $2, if any.
deb_provider() {
    awk -v library="$1" -v symbol="$2@$2" '
        /^[^ |*#]/ { package = $1 == library ? $2 : "" }
        package && symbol == "@" { found = package; exit }
        package && $1 == symbol { found = package " " $2; exit }
        END { if (found) print found; else exit 1 }
    ' /var/lib/dpkg/info/*:"$(dpkg --print-architecture)".symbols ||
        fail "the runtime needs $1 $2, which no installed package declares. Use another JDK"
}

# Prints what the runtime in $1 depends on. dpkg-shlibdeps would ask for glibc 2.34 wherever
# functions have moved from libpthread to libc, although the runtime also links the former.
deb_libraries() {
    local library symbol
    runtime_needs "$1" | while read -r library symbol; do deb_provider "$library" "$symbol"; done |
        sort -k 1,1 -k 2,2Vr |
        awk '!seen[$1]++ { printf "%s%s%s", (n++ ? ", " : ""), $1, ($2 ? " (>= " $2 ")" : "") }'
}

# Writes the control files, and the documents that Debian's policy asks for, into the directory $1.
deb_prepare() {
    local script=packaging/service/epmd.sh
    : "${root:?}" "${tree:?}" "${version:?}"
    install -D -t "$1/control" "$root"/packaging/debian/{control,conffiles,pre*,post*}
    # These may run while the package's files are not there.
    sed -i -e "\,^\. $script,{r $root/$script" -e 'd}' "$1"/control/{preinst,postrm}
    install -D -t "$1/doc" "$tree/share/doc/copyright"
    printf '\nSee also %s and\n%s.\n' /usr/share/common-licenses/{Apache-2.0,GPL-2} >>"$1/doc/copyright"
    gzip -n9 >"$1/doc/changelog.gz" <<EOF
epmesh ($version) unstable; urgency=medium

  * See CHANGELOG.md.

 -- $(sed -n 's/^Maintainer: //p' "$1/control/control")  $(date -Rd "@$SOURCE_DATE_EPOCH")
EOF
}
