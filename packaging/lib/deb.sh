# shellcheck shell=bash
# Makes the .deb of a package. Sourced by bin/package, whose variables it uses; bash.

# Gives the documents in the directory $1 the form that Debian's policy asks for.
deb_documents() {
    : "${root:?}" "${version:?}"
    rm "$1/LICENSE"
    printf '\nSee also /usr/share/common-licenses/Apache-2.0 and\n%s.\n' \
        /usr/share/common-licenses/GPL-2 >>"$1/copyright"
    gzip -n9 >"$1/changelog.gz" <<EOF
epmesh ($version) unstable; urgency=medium

  * See CHANGELOG.md.

 -- $(sed -n 's/^Maintainer: //p' "$root/packaging/debian/control")  $(date -Rd "@$SOURCE_DATE_EPOCH")
EOF
}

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

# Makes the file $1 from $tree.
deb_make() {
    : "${root:?}" "${tree:?}" "${out:?}"
    local stage=$out/deb units service script libraries
    libraries=$(deb_libraries "$tree/lib/runtime")
    service=$stage/usr/lib/epmesh/service
    units=$stage/usr/lib/systemd/system
    mkdir -p "$stage/DEBIAN" "$stage/usr/bin" "$stage/usr/lib" "$stage/usr/share/doc" \
        "$stage/usr/share/man" "$stage/etc/init.d" "$units"
    cp -a "$tree" "$stage/usr/lib/epmesh"
    mv "$stage/usr/lib/epmesh/share/doc" "$stage/usr/share/doc/epmesh"
    [[ ! -d $stage/usr/lib/epmesh/share/man ]] ||
        mv "$stage/usr/lib/epmesh/share/man/"* "$stage/usr/share/man/"
    mv "$stage/usr/lib/epmesh/share/"{bash-completion,zsh} "$stage/usr/share/"
    mv "$stage/usr/share/zsh/"{site-functions,vendor-completions}
    rm -rf "$stage/usr/lib/epmesh/share"
    ln -s ../lib/epmesh/bin/epmesh "$stage/usr/bin/epmesh"
    ln -s ../lib/epmesh/bin/epmd "$stage/usr/bin/epmd"
    ln -s service/reclaim "$stage/usr/lib/epmesh/reclaim"
    install -m 755 "$root/packaging/debian/init" "$stage/etc/init.d/epmesh"
    mv "$service/epmesh.conf" "$stage/etc/"
    mv "$service/systemd/"* "$units/"
    rm -r "${service:?}/"{systemd,install,uninstall,epmesh.sysusers}
    deb_documents "$stage/usr/share/doc/epmesh"
    install -D -m 644 "$root/packaging/lintian-overrides" "$stage/usr/share/lintian/overrides/epmesh"
    (cd "$stage" && find usr -type f -print0 | sort -z | xargs -0 md5sum >DEBIAN/md5sums)
    for script in preinst postinst prerm postrm; do
        sed -e "\,^\. packaging/service/epmd.sh,{r $service/epmd.sh" -e 'd}' \
            "$root/packaging/debian/$script" >"$stage/DEBIAN/$script"
        chmod 755 "$stage/DEBIAN/$script"
    done
    install -m 644 "$root/packaging/debian/conffiles" "$stage/DEBIAN/"
    sed -e "s/@VERSION@/$version/" -e "s/@ARCH@/$(dpkg --print-architecture)/" \
        -e "s/@SIZE@/$(du -sk --apparent-size --exclude=DEBIAN "$stage" | cut -f 1)/" \
        -e "s/@LIBRARIES@/$libraries/" "$root/packaging/debian/control" >"$stage/DEBIAN/control"
    chmod -R u+w,go-w,a+rX "$stage"
    find "$stage" -exec touch -h -d "@$SOURCE_DATE_EPOCH" {} +
    SOURCE_DATE_EPOCH=$SOURCE_DATE_EPOCH dpkg-deb --root-owner-group -Zgzip -b "$stage" "$1" >&2
    rm -rf "$stage"
}
