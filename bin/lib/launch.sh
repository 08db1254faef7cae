# shellcheck shell=sh
# Starts the virtual machine, for bin/epmesh and the demo. Sourced; POSIX sh.
# docs/internals/decisions/0007-compilers.md says what each step gains.

# launch JAVA LIB ARCHIVES JAR ARGUMENT...: becomes the program. LIB is the directory of this file,
# ARCHIVES that of the class archives.
launch() {
    # The programs that these commands start must not get the mesh's key.
    case ${5:-} in demo | run) unset EPMESH_KEY ;; esac
    if [ "${5:-}" = shell ]; then
        # The program prints the command of the remote shell, and asks for it with this exit code.
        # The command replaces this process, so it gets the signals and the user's environment.
        launch_exec=75 launch_status=0 launch_terminal=false
        if [ -t 0 ] && [ -t 1 ]; then launch_terminal=true; fi
        launch_output=$(launch_program "$@") || launch_status=$?
        unset EPMESH_KEY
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
    if [ "${5:-}" = run ]; then launch_run "$@"; fi
    launch_program "$@"
}

# "epmesh run": the program is the peer, and this shell runs the command. RunCommand.java has what
# they tell each other. The peer cleans up when its input ends, so also if this shell is killed.
launch_run() {
    launch_client=$3/erlang launch_status=0
    launch_dir=$(mktemp -d "${TMPDIR:-/tmp}/epmesh-run-XXXXXX") || {
        echo "epmesh: cannot make a temporary directory. Set TMPDIR to another place" >&2
        exit 2
    }
    launch_dir=$(CDPATH='' cd -P "$launch_dir" && pwd -P)
    mkfifo "$launch_dir/in" "$launch_dir/out"
    (trap '' HUP INT QUIT TERM && launch_program "$@") <"$launch_dir/in" >"$launch_dir/out" &
    launch_peer=$!
    exec 9>"$launch_dir/in"
    launch_output=$(cat "$launch_dir/out")
    case $launch_output in
    launch_port=*) eval "$launch_output" ;;
    *) # help, or an error
        [ -z "$launch_output" ] || printf '%s\n' "$launch_output"
        exec 9>&-
        wait "$launch_peer" || launch_status=$?
        exit "$launch_status"
        ;;
    esac

    shift $(($# - ${launch_words:?}))
    unset EPMESH_PEER EPMESH_VIA EPMESH_EPMD_PORT
    export ERL_EPMD_PORT="${launch_port:?}" EPMESH_OPERATOR_FILE="$launch_dir/operator" \
        ERL_AFLAGS="${ERL_AFLAGS-}${launch_flags?}" ERL_LIBS="${ERL_LIBS:+$ERL_LIBS:}$launch_client"
    launch_child "$@"
    trap '' HUP INT QUIT TERM USR1 USR2
    echo "$launch_status" >&9 2>/dev/null || echo "epmesh: the peer died during the command" >&2
    wait "$launch_peer" || true # it has said why, and the command's exit code counts
    exit "$launch_status"
}

# Runs a command, passes signals on, and sets launch_status. A shell handles signals only while its
# child is in the background, where that has no input and ignores INT and QUIT. So both are restored:
# by GNU's env, or by Perl. Without those and a terminal, the command gets TERM instead.
launch_child() {
    # Where sh is dash, the command gets no variables with a . or a - in their names.
    set -- /bin/sh -c 'exec "$@"' epmesh "$@"
    launch_passed="HUP INT QUIT TERM USR1 USR2" launch_terminal=false
    if (true </dev/tty) 2>/dev/null; then launch_terminal=true; fi
    if env --default-signal=INT true 2>/dev/null; then
        set -- env --default-signal=INT,QUIT "$@"
    elif command -v perl >/dev/null; then
        # shellcheck disable=SC2016 # for Perl
        set -- perl -e '$SIG{INT} = $SIG{QUIT} = "DEFAULT"; exec @ARGV' "$@"
    elif $launch_terminal; then
        launch_in_foreground "$@"
        return
    else
        launch_passed="HUP INT:TERM QUIT:TERM TERM USR1 USR2"
    fi
    (true 8<&0) 2>/dev/null || exec </dev/null
    # Before the command starts, which may send a signal at once.
    # A signal to the whole process group may reach the command twice.
    for launch_signal in $launch_passed; do
        # shellcheck disable=SC2064 # the signal is expanded now, the process later
        trap "launch_waits=true; kill -s ${launch_signal#*:} \$! 2>/dev/null || true" \
            "${launch_signal%:*}"
    done
    # The command does not inherit the caller's descriptors 8 and 9, which this shell uses.
    { (exec "$@") <&8 8<&- 9>&- & } 8<&0
    launch_pid=$!
    # A terminal sends these to the command itself, and a second Ctrl-C would end an Erlang shell.
    if $launch_terminal; then trap '' INT QUIT; fi
    trap '' PIPE
    echo "$launch_pid" >&9 || true # a dead peer is reported at the end
    launch_waits=true
    while $launch_waits; do
        launch_waits=false launch_status=0
        wait "$launch_pid" || launch_status=$?
        [ "$launch_status" -gt 128 ] || break
    done
}

# Here Ctrl-C reaches the command without any tool. Other signals end this shell, and then the peer
# kills the command.
launch_in_foreground() {
    trap : INT QUIT
    /bin/sh -c 'echo $$ >&9; exec "$@" 9>&-' epmesh "$@" || launch_status=$?
    trap '' PIPE
}

# Exits if this system cannot load the runtime $1. Without glibc's loader, the shell would say that
# an existing file is "not found".
launch_check_runtime() {
    if [ -e /lib64/ld-linux-x86-64.so.2 ] || [ -e /lib/ld-linux-aarch64.so.1 ]; then return; fi
    launch_status=0
    "$1/bin/java" -fullversion </dev/null >/dev/null 2>&1 || launch_status=$?
    case $launch_status in
    126 | 127)
        echo "epmesh: the Java runtime of this package needs Linux with glibc. On other systems," \
            "such as Alpine or macOS, use the archive without a runtime: epmesh-VERSION.tar.gz" >&2
        exit 2
        ;;
    esac
}

# A peer works for all nodes of its host. But Linux may share busy processors equally among sessions,
# and then connections time out in the relay when many nodes start. So a peer that leads its session
# takes the share of nine, as CPUWeight does in the unit for systemd. A priority that the operator
# has set is kept. Without the right to raise it, as for most users, the share stays as it is.
launch_raise_share() {
    [ -w /proc/self/autogroup ] || return 0
    read -r launch_group </proc/self/autogroup || return 0
    read -r launch_stat </proc/self/stat
    # shellcheck disable=SC2086 # split on purpose: $4 is the session, and ${17} the nice value
    set -- ${launch_stat##*) }
    if [ "$4" = "${launch_stat%% *}" ] && [ "${17}" = 0 ] && [ "${launch_group##* }" = 0 ]; then
        { echo -10 >/proc/self/autogroup; } 2>/dev/null || true
    fi
}

# "config check" rehearses a start beside the running peer. So it leaves out the options that would
# rotate that peer's logs, overwrite its recordings, or need its ports.
launch_omit_options_with_effects() {
    launch_options='' launch_omitted=''
    for launch_option in ${EPMESH_JAVA_OPTIONS:-}; do
        case $launch_option in
        -Xlog* | -agent* | -javaagent* | -Xrun* | -XX:StartFlightRecording* | -Dcom.sun.management*)
            # The values are left out, because they may hold passwords.
            launch_omitted="$launch_omitted ${launch_option%%[:=]*}"
            ;;
        *) launch_options="$launch_options $launch_option" ;;
        esac
    done
    EPMESH_JAVA_OPTIONS=$launch_options
}

launch_program() {
    launch_java=$1 launch_lib=$2 launch_archives=$3 launch_jar=$4
    shift 4
    launch_command=${1:-}

    # New files get 0640 and directories 0751, so other users reach only what the peer opens to them.
    umask 026

    # The usual variables are meant for other programs, and may contradict java.options.
    set -f
    [ "$launch_command" != rehearse-start ] || launch_omit_options_with_effects
    # shellcheck disable=SC2086 # split on purpose
    set -- ${EPMESH_JAVA_OPTIONS:-} -jar "$launch_jar" "$@"
    unset EPMESH_APP EPMESH_JAVA_OPTIONS JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS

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

    # Linux's loader needs /proc to find the libraries next to java.
    if [ ! -e /proc/self ]; then
        export LD_LIBRARY_PATH="${launch_java%/bin/java}/lib${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}"
    fi

    # Netty unpacks native libraries that the runtime lacks, and /tmp may be mounted noexec.
    [ ! -w "${launch_jar%/*}" ] || set -- "-Dio.netty.native.workdir=${launch_jar%/*}" "$@"

    launch_archive=$launch_archives/commands.jsa
    case $launch_command in
    start | takeover)
        launch_raise_share
        launch_archive=$launch_archives/peer.jsa
        set -- "@$launch_lib/peer.options" "$@"
        ;;
    rehearse-start) set -- "@$launch_lib/peer.options" "-Depmesh.omitted=$launch_omitted" "$@" ;;
    run)
        launch_archive=$launch_archives/peer.jsa
        set -- "@$launch_lib/peer.options" -Xrs "-Depmesh.run=$launch_dir" "$@"
        ;;
    shell)
        set -- "-Depmesh.exec=$launch_exec" "-Depmesh.terminal=$launch_terminal" \
            "-Depmesh.erlang=$launch_archives/erlang" "$@"
        ;;
    env) set -- "-Depmesh.erlang=$launch_archives/erlang" -Depmesh.inetrcs=/var/lib/epmesh-env "$@" ;;
    # It starts its peers and commands with this function.
    demo) set -- "-Depmesh.lib=$launch_lib" "-Depmesh.archives=$launch_archives" "$@" ;;
    esac
    [ -z "${launch_config:-}" ] || set -- "-Depmesh.config=$launch_config" "$@"
    [ -z "${launch_launcher:-}" ] || set -- "-Depmesh.launcher=$launch_launcher" "$@"
    [ ! -r "$launch_archive" ] || set -- "-XX:SharedArchiveFile=$launch_archive" "$@"
    set -- "$launch_java" "@$launch_lib/java.options" "$@"

    # With Perl, clients are not refused while the virtual machine starts.
    if [ "$launch_command" = start ] && command -v perl >/dev/null; then
        unset PERL5OPT PERL_UNICODE
        set -- perl "$launch_lib/hold-port.pl" "$@"
    fi
    # A shell removes the directory however the peer ends. It must not keep the peer's pipes open.
    # In their own session both survive a kill of the command's process group.
    if [ "$launch_command" = run ]; then
        # shellcheck disable=SC2016 # for that shell
        set -- /bin/sh -c 'exec 8<&0; "$@" <&8 & exec <&- >&- 8<&-
            wait $!; status=$?; rm -rf -- "$0"; exit $status' "$launch_dir" "$@"
        if command -v setsid >/dev/null; then set -- setsid "$@"; fi
    fi
    exec "$@"
}
