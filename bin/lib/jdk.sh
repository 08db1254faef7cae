# shellcheck shell=sh
# Finds Java. Sourced by the scripts in bin, also in the archive; POSIX sh. Only jdk_find changes a
# variable of the caller, because "epmesh run" passes them all on.

# Prints the feature version of the Java in directory $1, such as 25. Fails if it is too old, or
# lacks the program $2.
jdk_feature() {
    [ -x "$1/bin/java" ] && [ -x "$1/bin/$2" ] && [ -r "$1/release" ] || return 1
    set -- "$(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$1/release")"
    [ "${1:-0}" -ge "$jdk_oldest" ] && echo "$1"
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

# Prints the home of the newest Java with the program $1, of those that a system, Homebrew, SDKMAN,
# asdf, mise or jdk_install_command has installed.
jdk_newest() (
    jdk_user=${HOME:-/nonexistent}
    for jdk_place in /usr/lib/jvm/* /usr/lib64/jvm/* /usr/java/* /usr/local/*jdk* \
        /Library/Java/JavaVirtualMachines/* "$jdk_user"/Library/Java/JavaVirtualMachines/* \
        "${HOMEBREW_PREFIX:-/opt/homebrew}"/opt/openjdk*/libexec /usr/local/opt/openjdk*/libexec \
        /home/linuxbrew/.linuxbrew/opt/openjdk*/libexec "$jdk_user"/.linuxbrew/opt/openjdk*/libexec \
        "${SDKMAN_DIR:-$jdk_user/.sdkman}"/candidates/java/* \
        "${ASDF_DATA_DIR:-$jdk_user/.asdf}"/installs/java/* \
        "${MISE_DATA_DIR:-${XDG_DATA_HOME:-$jdk_user/.local/share}/mise}"/installs/java/* \
        "$jdk_user"/.jdks/* "$jdk_user"/.jdks/conda/lib/jvm; do
        for jdk_each in "$jdk_place" "$jdk_place/Contents/Home" "$jdk_place"/*.jdk/Contents/Home; do
            if [ -d "$jdk_each" ] && jdk_found=$(jdk_feature "$jdk_each" "$1"); then
                printf '%s %s\n' "$jdk_found" "$jdk_each"
            fi
        done
    done | sort -s -rn -k 1,1 | sed -n '1s/^[0-9]* //p'
)

# Prints a command that installs a JDK where jdk_newest looks: a package if this system has one,
# otherwise Temurin's archive.
jdk_install_command() (
    jdk_sudo='sudo '
    [ "$(id -u)" != 0 ] || jdk_sudo=
    if command -v brew >/dev/null; then echo "brew install openjdk" && exit; fi
    for jdk_package in "temurin-$jdk_oldest-jdk" "openjdk-$jdk_oldest-jdk-headless"; do
        case $(apt-cache show "$jdk_package" 2>/dev/null) in
        *Filename:*) echo "${jdk_sudo}apt-get install $jdk_package" && exit ;;
        esac
    done
    for jdk_tool in micromamba mamba conda; do
        command -v "$jdk_tool" >/dev/null || continue
        echo "$jdk_tool create -y -p ~/.jdks/conda -c conda-forge openjdk=$jdk_oldest" && exit
    done
    jdk_system=linux jdk_processor=$(uname -m) jdk_fetch="curl -fL"
    [ "$(uname -s)" != Darwin ] || jdk_system=mac
    [ ! -e /etc/alpine-release ] || jdk_system=alpine-linux
    case $jdk_processor in
    x86_64) jdk_processor=x64 ;;
    arm64) jdk_processor=aarch64 ;;
    esac
    if ! command -v curl >/dev/null; then
        if command -v wget >/dev/null; then
            jdk_fetch="wget -O -"
        elif command -v apt-get >/dev/null; then
            printf %s "${jdk_sudo}apt-get update && ${jdk_sudo}apt-get install curl && "
        fi
    fi
    jdk_url=https://api.adoptium.net/v3/binary/latest/$jdk_oldest/ga/$jdk_system/$jdk_processor
    echo "mkdir -p ~/.jdks && $jdk_fetch $jdk_url/jdk/hotspot/normal/eclipse | tar -xzf - -C ~/.jdks"
)

# Prints the home of a Java that is new enough and has the program $1: java to run epmesh, javac to
# build it. JAVA_HOME comes first, then the PATH. If there is none, says how to get one and fails.
jdk_home() (
    jdk_oldest=25 jdk_chosen=${JAVA_HOME:-}
    jdk_feature "$jdk_chosen" "$1" >/dev/null || {
        jdk_chosen=$(jdk_on_path)
        jdk_feature "$jdk_chosen" "$1" >/dev/null || jdk_chosen=$(jdk_newest "$1")
    }
    if [ -z "$jdk_chosen" ]; then
        echo "epmesh needs JDK $jdk_oldest or newer. Set JAVA_HOME to one, or install it:" >&2
        echo "    $(jdk_install_command)" >&2
        exit 1
    fi
    printf '%s\n' "$jdk_chosen"
)

# Sets and exports JAVA_HOME, for a build.
jdk_find() {
    JAVA_HOME=$(jdk_home javac) && export JAVA_HOME
}
