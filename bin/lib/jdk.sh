# shellcheck shell=sh
# Finds a JDK. Sourced by the scripts in bin; POSIX sh.

# The oldest JDK that builds and runs epmesh.
JDK_OLDEST=25

# Prints the feature version of the JDK in directory $1, such as 25; nothing if there is none.
jdk_feature() {
    [ -x "$1/bin/java" ] && [ -x "$1/bin/javac" ] && [ -r "$1/release" ] || return 0
    sed -n 's/^JAVA_VERSION="\(1\.\)\{0,1\}\([0-9]*\).*/\2/p' "$1/release"
}

# Whether directory $1 holds a JDK that is new enough.
jdk_is_new_enough() {
    jdk_found=$(jdk_feature "$1")
    [ -n "$jdk_found" ] && [ "$jdk_found" -ge "$JDK_OLDEST" ]
}

# Prints the home of the `java` on the PATH, nothing if there is none. A shim, as of asdf, mise or
# macOS, does not lie in its JDK and has to be asked.
jdk_on_path() (
    jdk_java=$(command -v java) || exit 0
    jdk_file=$(readlink -f "$jdk_java" 2>/dev/null) || jdk_file=$jdk_java
    if [ -r "${jdk_file%/bin/java}/release" ]; then
        printf '%s\n' "${jdk_file%/bin/java}"
    else
        unset JAVA_HOME JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
        LC_ALL=C.UTF-8 "$jdk_java" -XshowSettings:properties -version 2>&1 </dev/null |
            sed -n 's/^ *java\.home = //p'
    fi
)

# Prints the JDKs in the places where systems install them, "feature directory", newest first.
jdk_installed() {
    for jdk_home in /usr/lib/jvm/* /usr/lib64/jvm/* /usr/java/* \
        /Library/Java/JavaVirtualMachines/*/Contents/Home; do
        jdk_found=$(jdk_feature "$jdk_home")
        [ -z "$jdk_found" ] || printf '%s %s\n' "$jdk_found" "$jdk_home"
    done | sort -s -rn -k 1,1
}

# Sets and exports JAVA_HOME: itself if it is new enough, otherwise the `java` on the PATH,
# otherwise the newest JDK that is installed. If there is none, says so and fails.
jdk_find() {
    if [ -n "${JAVA_HOME:-}" ] && jdk_is_new_enough "$JAVA_HOME"; then
        export JAVA_HOME
        return 0
    fi
    jdk_home=$(jdk_on_path)
    if [ -z "$jdk_home" ] || ! jdk_is_new_enough "$jdk_home"; then
        jdk_newest=$(jdk_installed | head -n 1)
        jdk_home=${jdk_newest#* }
        jdk_is_new_enough "$jdk_home" || {
            echo "epmesh needs JDK $JDK_OLDEST or newer: install one (Debian: apt-get install" \
                "openjdk-$JDK_OLDEST-jdk-headless, or Temurin from adoptium.net)" \
                "or set JAVA_HOME to it." >&2
            return 1
        }
    fi
    JAVA_HOME=$jdk_home
    export JAVA_HOME
}
