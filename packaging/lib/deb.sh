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

# Makes the file $1 from $tree.
deb_make() {
    : "${root:?}" "${tree:?}" "${out:?}"
    local stage=$out/deb units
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
    install -m 755 "$root/packaging/debian/"{reclaim,restrict} "$stage/usr/lib/epmesh/"
    install -m 755 "$root/packaging/debian/init" "$stage/etc/init.d/epmesh"
    install -m 644 "$root/packaging/debian/epmesh.conf" "$stage/etc/epmesh.conf"
    cp -R "$root/packaging/systemd/." "$units/"
    deb_documents "$stage/usr/share/doc/epmesh"
    install -D -m 644 "$root/packaging/lintian-overrides" "$stage/usr/share/lintian/overrides/epmesh"
    (cd "$stage" && find usr -type f -print0 | sort -z | xargs -0 md5sum >DEBIAN/md5sums)
    install -m 755 "$root/packaging/debian/"{preinst,postinst,prerm,postrm} "$stage/DEBIAN/"
    install -m 644 "$root/packaging/debian/conffiles" "$stage/DEBIAN/"
    sed -e "s/@VERSION@/$version/" -e "s/@ARCH@/$(dpkg --print-architecture)/" \
        -e "s/@SIZE@/$(du -sk --apparent-size --exclude=DEBIAN "$stage" | cut -f 1)/" \
        "$root/packaging/debian/control" >"$stage/DEBIAN/control"
    chmod -R u+w,go-w,a+rX "$stage"
    find "$stage" -exec touch -h -d "@$SOURCE_DATE_EPOCH" {} +
    SOURCE_DATE_EPOCH=$SOURCE_DATE_EPOCH dpkg-deb --root-owner-group -Zgzip -b "$stage" "$1" >&2
    rm -rf "$stage"
}
