# shellcheck shell=sh
# Starts the virtual machine, for bin/epmesh and the launcher of the packages. Sourced; POSIX sh.
# docs/internals/decisions/0007-compilers.md says what each step gains.

# launch JAVA LIB ARCHIVES JAR ARGUMENT...: becomes the program. LIB is the directory of this file,
# ARCHIVES that of the class archives.
launch() {
    if [ "${5:-}" = shell ]; then
        # The program prints the command of the remote shell, and asks for it with this exit code.
        # The command replaces this process, so it gets the signals and the user's environment.
        launch_exec=75 launch_status=0 launch_terminal=false
        if [ -t 0 ] && [ -t 1 ]; then launch_terminal=true; fi
        launch_output=$(launch_program "$@") || launch_status=$?
        [ "$launch_status" != "$launch_exec" ] || eval "exec $launch_output"
        [ -z "$launch_output" ] || printf '%s\n' "$launch_output"
        exit "$launch_status"
    fi
    if [ "${5:-}" = env ]; then
        # The caller evaluates the output, so it must be complete: variables, or the program's own
        # refusal, which ends in "false". Anything else leaves the last word to the launcher's trap.
        launch_status=0
        launch_output=$(launch_program "$@") || launch_status=$?
        case $launch_status:$launch_output in
        0:* | *:export*false) trap - EXIT && printf '%s\n' "$launch_output" ;;
        *:?*) printf '%s\n' "$launch_output" >&2 ;;
        esac
        exit "$launch_status"
    fi
    launch_program "$@"
}

launch_program() {
    launch_java=$1 launch_lib=$2 launch_archives=$3 launch_jar=$4
    shift 4
    launch_command=${1:-}

    # New files get 0640 and directories 0751, so other users reach only what the peer opens to them.
    umask 026

    # The usual variables are meant for other programs, and may contradict java.options.
    set -f
    # shellcheck disable=SC2086 # split on purpose
    set -- ${EPMESH_JAVA_OPTIONS:-} -jar "$launch_jar" "$@"
    unset EPMESH_JAVA_OPTIONS JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS

    # Only the character set comes from the user's locale: Java reports some errors of the system
    # just by libc's message, so that must not be translated. In the C locale, or one that is not
    # installed, Java cannot open a path with an accent.
    case $(locale charmap 2>&1) in
    *ANSI_X3* | *locale:*) launch_ctype=C.UTF-8 ;;
    *) launch_ctype=${LC_ALL:-${LC_CTYPE:-${LANG:-}}} ;;
    esac
    unset LANGUAGE LC_ALL LC_ADDRESS LC_COLLATE LC_IDENTIFICATION LC_MEASUREMENT LC_MESSAGES \
        LC_MONETARY LC_NAME LC_NUMERIC LC_PAPER LC_TELEPHONE LC_TIME
    export LANG=C LC_CTYPE="$launch_ctype"

    # Netty unpacks native libraries that the runtime lacks, and /tmp may be mounted noexec.
    [ ! -w "${launch_jar%/*}" ] || set -- "-Dio.netty.native.workdir=${launch_jar%/*}" "$@"

    launch_archive=$launch_archives/commands.jsa
    case $launch_command in
    start | takeover)
        launch_archive=$launch_archives/peer.jsa
        set -- "@$launch_lib/peer.options" "$@"
        ;;
    shell) set -- "-Depmesh.exec=$launch_exec" "-Depmesh.terminal=$launch_terminal" "$@" ;;
    # It starts its peers and commands with this function.
    demo) set -- "-Depmesh.lib=$launch_lib" "-Depmesh.archives=$launch_archives" "$@" ;;
    esac
    [ ! -r "$launch_archive" ] || set -- "-XX:SharedArchiveFile=$launch_archive" "$@"
    set -- "$launch_java" "@$launch_lib/java.options" "$@"

    # With Perl, clients are not refused while the virtual machine starts.
    if [ "$launch_command" = start ] && command -v perl >/dev/null; then
        unset PERL5OPT PERL_UNICODE
        set -- perl "$launch_lib/hold-port.pl" "$@"
    fi
    exec "$@"
}
