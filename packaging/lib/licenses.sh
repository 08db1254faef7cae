# shellcheck shell=bash
# Collects the licences of all that a package bundles. Sourced by bin/package; bash.

# Prints the licence and the authors of the jar named $1. Fails for one that nobody has checked.
licenses_of() {
    case $1 in
    bcprov-*) echo "MIT, The Legion of the Bouncy Castle Inc." ;;
    caffeine-*) echo "Apache-2.0, Ben Manes" ;;
    checker-qual-*) echo "MIT, the Checker Framework developers" ;;
    error_prone_annotations-*) echo "Apache-2.0, the Error Prone authors" ;;
    jackson-core-*) echo "Apache-2.0, the Jackson project; parts are MIT and BSD-2-Clause" ;;
    jgroups-*) echo "Apache-2.0, the JGroups project" ;;
    netty-common-*) echo "Apache-2.0, the Netty project; contains JCTools, Apache-2.0" ;;
    netty-tcnative-boringssl-*) echo "Apache-2.0, the Netty project; contains BoringSSL and APR" ;;
    netty-*) echo "Apache-2.0, the Netty project; see netty/NOTICE.txt for parts by others" ;;
    pcollections-*) echo "MIT, Copyright 2008 Harold Cooper, 2015 The pcollections Authors" ;;
    postgresql-*) echo "BSD-2-Clause, the PostgreSQL Global Development Group and OnGres" ;;
    *) return 1 ;;
    esac
}

# Copies the licences and notices in the jar $1 into the directory $2.
licenses_extract() {
    local names
    mapfile -t names < <("$JAVA_HOME/bin/jar" -tf "$1" | grep -iE 'licen[cs]e|notice' |
        grep -vE '(/|\.class)$')
    ((${#names[@]} == 0)) || (mkdir "$2" && cd "$2" && "$JAVA_HOME/bin/jar" -xf "$1" "${names[@]}")
}

# Fills share/doc/licenses of the package in $1, and prints the list of its parts.
licenses_make() {
    local texts=$1/share/doc/licenses jar name license
    mkdir "$texts"
    cp -RL --no-preserve=mode "$1/lib/runtime/legal" "$texts/java"
    [[ ! -r $JAVA_HOME/NOTICE ]] || install -m 644 "$JAVA_HOME/NOTICE" "$texts/java/"
    # Netty's jars lack its NOTICE, and the terms of the code that it has taken from others. These
    # are copies from its repository, to be renewed with the version of Netty.
    cp -R --no-preserve=mode "${root:?}/packaging/licenses/netty" "$texts/netty"
    # PCollections' jar lacks its text. The terms are the same for all who use that licence.
    sed -n '/^Permission is hereby granted/,/SOFTWARE\.$/p' "$texts/java/java.base/siphash.md" \
        >"$texts/MIT"
    [[ -s $texts/MIT ]] || fail "this JDK's legal/java.base/siphash.md lacks the MIT licence"
    cat <<EOF
epmesh: Copyright 2026 The epmesh authors, Apache-2.0.

This package also contains the following. The directory licenses has the
texts and notices that come with each.

The Java runtime
    GPL-2.0-only WITH Classpath-exception-2.0, Oracle and others
$(grep -E '^(IMPLEMENTOR|JAVA_RUNTIME_VERSION|SOURCE|SOURCE_REPO)=' "$JAVA_HOME/release" |
        sed 's/^/    /')
EOF
    for jar in "$1"/lib/app/*.jar; do
        name=$(basename "$jar" .jar)
        [[ $name != epmesh-* ]] || continue
        license=$(licenses_of "$name") ||
            fail "the licence of $name is unknown: add it to packaging/lib/licenses.sh"
        printf '%s\n    %s\n' "$name" "$license"
        licenses_extract "$jar" "$texts/$name"
    done
}
