# shellcheck shell=sh
# Lists the licences of the jars in the directory $1 in the file $2. Maven runs it in cli.
# A licence plugin would read only the POMs, which do not name the code that a library embeds.
set -eu
export LC_ALL=C

# Prints the licence and the authors of the jar named $1. Fails for one that nobody has checked.
license_of() {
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

mkdir -p "${2%/*}"
exec >"$2"
cat <<EOF
epmesh: Copyright 2026 The epmesh authors, Apache-2.0.

This package also contains the following. The directory licenses has the
texts and notices that come with each.

EOF
for jar in "$1"/*.jar; do
    name=$(basename "$jar" .jar)
    case $name in epmesh-*) continue ;; esac
    license=$(license_of "$name") || {
        echo "epmesh: the licence of $name is unknown: add it to cli/$0" >&2
        exit 2
    }
    printf '%s\n    %s\n' "$name" "$license"
done
