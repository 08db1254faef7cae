# shellcheck shell=bash
# Makes class archives for the peer and its commands, and the lists of their classes. Sourced by
# bin/package, bin/verify and bin/bench after jdk.sh; bash.

: "${root:?}"

# Registers a node at the EPMD port $1. It stays registered while descriptor 4 is open.
archive_node() {
    exec 4<>"/dev/tcp/127.0.0.1/$1"
    printf '\0\021x\x9c\x40\x4d\0\0\x06\0\x05\0\x04train\0\0' | head -c 19 >&4
}

# Asks the EPMD port $1 like clients do: for its names, and for the registered node.
archive_ask() {
    local request
    for request in '\0\001n' '\0\006ztrain'; do
        exec 5<>"/dev/tcp/127.0.0.1/$1"
        printf %b "$request" >&5
        cat <&5 >/dev/null
        exec 5>&-
    done
}

# Gets the resource $2 by HTTP from port $1.
archive_get() {
    exec 5<>"/dev/tcp/127.0.0.1/$1"
    printf 'GET %s HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n\r\n' "$2" >&5
    cat <&5 >/dev/null
    exec 5>&-
}

# Waits for the peer with the log $1, and prints its EPMD and HTTP ports.
archive_ports() {
    local deadline=$((SECONDS + 60)) ports
    while ((SECONDS < deadline)); do
        ports=$(sed -n 's/.* is up: epmd port \([0-9]*\),.* http [^ ]*:\([0-9]*\),.*/\1 \2/p' "$1")
        [[ ! $ports ]] || { echo "$ports" && return; }
        sleep 0.1
    done
    echo "archive: the peer did not start: $(cat "$1")" >&2
    return 1
}

# Merges lists of loaded classes, without the numbers that differ from run to run. Classes come
# first, because the other lines refer to them.
archive_list() {
    sed '/^#/d; / source: /d; s/ id: .*//' "$@" | sort -u >"$work/lines"
    grep -v '^@' "$work/lines"
    grep '^@lambda' "$work/lines"
    grep '^@cp' "$work/lines"
}

# Writes the classes that peers and commands load to peer.classes and commands.classes in $1. The
# peers are a mesh of three with a key, of which one restarts under a connection, and one alone that
# is started twice. The rest are the virtual machine's command, --, and the jar. Runs in a subshell,
# which ends all that it starts.
archive_train() (
    lists=$1 java=() peers=() nodes='' epmd_port=0
    shift
    while [[ $1 != -- ]]; do java+=("$1") && shift; done
    jar=$2
    work=$(mktemp -d)
    trap 'kill "${peers[@]}" $nodes 2>/dev/null || :; rm -rf "$work"' EXIT
    # Only the package's own settings count.
    unset "${!EPMESH_@}" "${!ERL_EPMD_@}" JDK_JAVA_OPTIONS JAVA_TOOL_OPTIONS _JAVA_OPTIONS
    number=0
    train() {
        "${java[@]}" -Xshare:auto -XX:DumpLoadedClassList="$work/command$((++number)).list" \
            -jar "$jar" "$@"
    }
    # Starts a peer with the log $1 and the data directory $2; the rest are flags.
    train_peer() {
        : >"$work/$1.log" # read before the peer has written it
        "${java[@]}" -Xshare:auto -XX:DumpLoadedClassList="$work/$1.list" -jar "$jar" start \
            --data-dir="$work/$2" --gossip-port=0 --epmd-port="$epmd_port" \
            --http=127.0.0.1:0 "${@:3}" >"$work/$1.log" 2>&1 &
        peers+=($!)
    }
    # Waits until peers a and b have logged an event $1 about c, in all $2 times.
    train_saw() {
        local deadline=$((SECONDS + 60)) peer each
        peer=$(sed -n 's/.* is up: .* peer //p' "$work/c.log")
        for each in a b; do
            until (($(grep -cE " ($1) .* peer=$peer" "$work/$each.log") >= $2)); do
                ((SECONDS < deadline)) || {
                    echo "archive: no $1 from peer $each: $(cat "$work/$each.log")" >&2
                    exit 1
                }
                sleep 0.1
            done
        done
    }
    train_end() {
        kill "${peers[@]}"
        wait "${peers[@]}" || (($? == 143))
        peers=()
    }
    meshed=(--key-file="$work/key" --gossip-address=127.0.0.1 --relay=module --relay-port=0)
    "${java[@]}" -Xshare:auto -jar "$jar" keys new "$work/key" >/dev/null
    train_peer a a "${meshed[@]}"
    read -r port http < <(archive_ports "$work/a.log")
    export EPMESH_EPMD_PORT=$port
    gossip='' deadline=$((SECONDS + 60))
    until [[ $gossip ]]; do # known once JGroups listens
        ((SECONDS < deadline)) || {
            echo "archive: the peer opened no gossip port: $(cat "$work/a.log")" >&2
            exit 1
        }
        gossip=$(train peers --format=json |
            sed -n 's/.*"gossipAddress":"\(127.0.0.1:[1-9][0-9]*\)".*/\1/p')
    done
    train_peer b b "${meshed[@]}" --join="$gossip"
    archive_ports "$work/b.log" >/dev/null
    # When a host dies, the others are busy enough without loading classes.
    train_peer c c "${meshed[@]}" --join="$gossip"
    read -r third _ < <(archive_ports "$work/c.log")
    archive_node "$third"
    train_saw peer-up 1
    mkfifo "$work/nodes"
    "$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 "$root/bin/lib/TrainingNodes.java" \
        "$port" "$third" >"$work/nodes" 4>&- &
    nodes=$!
    read -r _ <"$work/nodes" || exit # it has said why
    disown "${peers[2]}" # or bash would report its end
    kill -9 "${peers[2]}"
    unset 'peers[2]'
    train_saw peer-orphaned 1
    epmd_port=$third train_peer c c "${meshed[@]}" --join="$gossip"
    archive_ports "$work/c.log" >/dev/null
    wait "$nodes" || exit
    nodes=''
    train_saw "peer-up|peer-merged" 2
    archive_node "$port"
    archive_ask "$port"
    train add-node train@127.0.0.1 127.0.0.1:4 >/dev/null
    for command in "names" "names --format=json" "lookup train@127.0.0.1" mappings peers \
        "remove-node train@127.0.0.1" cables status "config show" version "--help" "names --help"; do
        # Exit code 1, "no", is an answer too.
        # shellcheck disable=SC2086 # split on purpose
        train $command >/dev/null 2>&1 || (($? == 1))
    done
    for resource in / /metrics /api/v1/names /api/v1/status; do archive_get "$http" "$resource"; done
    train_end
    for run in first again; do
        train_peer "$run" lone
        read -r port http < <(archive_ports "$work/$run.log")
        archive_node "$port"
        archive_ask "$port"
        train_end
    done
    archive_list "$work"/{a,b,c,first,again}.list >"$lists/peer.classes"
    archive_list "$work"/command*.list >"$lists/commands.classes"
)

# Makes archive $2 of the classes in $1. The rest: the virtual machine's command, --, and the jar.
archive_dump() {
    local list=$1 archive=$2 java=()
    shift 2
    while [[ $1 != -- ]]; do java+=("$1") && shift; done
    env -u JDK_JAVA_OPTIONS -u JAVA_TOOL_OPTIONS -u _JAVA_OPTIONS \
        "${java[@]}" -Xshare:dump -XX:+AOTClassLinking -XX:SharedClassListFile="$list" \
        -XX:SharedArchiveFile="$archive" -Xlog:disable -Xlog:all=error:stderr -jar "$2"
}

# Makes archives next to the jars in $1, for bin/epmesh.
archive_build() {
    local jar each
    local java=("$JAVA_HOME/bin/java" "@$root/bin/lib/java.options")
    jar=$(echo "$1"/epmesh-cli-*.jar)
    [[ -e $1/peer.jsa ]] && return
    archive_train "$1" "${java[@]}" -- "$jar" || return
    for each in commands peer; do
        archive_dump "$1/$each.classes" "$1/$each.new" "${java[@]}" -- "$jar" || return
        mv "$1/$each.new" "$1/$each.jsa"
    done
}
