# shellcheck shell=bash
# Hosts with systemd as process 1, for tests of the packages. Sourced after checks.sh and debian.sh;
# bash. A host is a directory with a Debian, in its own namespaces, on a network that all hosts of a
# test share; h1 is 10.77.0.1. No container engine is needed.
#
# Everything lives in namespaces of the test, so its processes and mounts end with it. Only the
# control groups belong to the machine, and are removed at the end.

hosts_packages=systemd,systemd-sysv,dbus,erlang-base,rabbitmq-server,iproute2,procps,adduser
hosts_base=systemd.tar
declare -A host_pid=()

# Runs the script $0 again in new namespaces, as "$0 --within WORK DEB".
#   hosts_begin DEB [BASE.tar]
hosts_begin() {
    local deb code=0 base=${2:-$root/target/debian/$hosts_base}
    deb=$(readlink -e "$1") || { echo "$(basename "$0"): $1 (expected: a .deb)" >&2 && exit 2; }
    ((EUID == 0)) || skip "needs root, to unpack a Debian and create namespaces"
    unshare -m -n -p -u -i -C -f true 2>/dev/null || skip "cannot create namespaces"
    grep -q '^[^ ]* [^ ]* cgroup2 ' /proc/mounts || skip "needs cgroup2, for systemd"
    mkdir -p "$root/target"
    work=$(mktemp -d "$root/target/hosts.XXXXXX")
    trap hosts_end EXIT
    debian_base "$base" "$hosts_packages"
    mkdir "$work/base"
    tar -C "$work/base" -xf "$base"
    timeout -vk 5 1800 unshare -m -n -p -f --kill-child --mount-proc \
        bash "$0" --within "$work" "$deb" || code=$?
    exit "$code"
}

hosts_end() {
    local groups
    groups=$(hosts_groups)/${work##*/}
    [[ ! -d $groups ]] || find "$groups" -depth -type d -exec rmdir {} + || :
    rm -rf --one-file-system "$work"
}

# Prints where the machine has its control groups of version 2.
hosts_groups() {
    awk '$3 == "cgroup2" { print $2; exit }' /proc/mounts
}

# Makes the network: a bridge that all hosts are attached to.
hosts_network() {
    ip link add mesh type bridge
    ip link set mesh up
    ip link set lo up
}

# host_start NUMBER [FUNCTION]: starts host h1, h2, ... The function runs first, with the directory
# of the host's Debian.
host_start() {
    local name=h$1 tree=$work/h$1/tree group
    mkdir -p "$tree" "$work/$name/changed" "$work/$name/overlay"
    mount -t overlay overlay "$tree" \
        -o "lowerdir=$work/base,upperdir=$work/$name/changed,workdir=$work/$name/overlay"
    echo "$name" >"$tree/etc/hostname"
    printf '%s\n' '127.0.0.1 localhost' '10.77.0.1 h1' '10.77.0.2 h2' '10.77.0.3 h3' >"$tree/etc/hosts"
    rm -f "$tree/etc/resolv.conf" "$tree/etc/machine-id"
    : >"$tree/etc/machine-id"
    # These would change settings of the machine's kernel.
    ln -sf /dev/null "$tree/etc/systemd/system/systemd-sysctl.service"
    ln -sf /dev/null "$tree/etc/systemd/system/systemd-binfmt.service"
    [[ ! ${2:-} ]] || "$2" "$tree"
    group=$(hosts_groups)/${work##*/}/$name
    mkdir -p "$group"
    (
        echo "$BASHPID" >"$group/cgroup.procs"
        exec unshare -m -n -p -u -i -C -f --kill-child \
            bash "$root/packaging/test/lib/boot" "$tree" "$name" "10.77.0.$1/24"
    ) >"$work/$name/log" 2>&1 </dev/null &
    until [[ $(readlink /proc/$!/ns/net) != "$(readlink /proc/$$/ns/net)" ]]; do sleep 0.05; done
    ip link add "$name" type veth peer name eth0 netns $!
    ip link set "$name" master mesh up
    host_pid[$name]=$(pgrep -P $!) || fail "$name did not start: $(tail -n 3 "$work/$name/log")"
}

# Shuts the host $1 down. host_start boots it again, with its files.
host_stop() {
    on "$1" systemctl --no-block start poweroff.target
    within 300 "$1 shuts down" test ! -d "/proc/${host_pid[$1]}"
    within 60 "its network is gone" refuses ip link show "$1"
    umount "$work/$1/tree"
    find "$(hosts_groups)/${work##*/}/$1" -depth -type d -exec rmdir {} +
}

# Waits until systemd has started everything on host $1, including RabbitMQ.
host_await() {
    within 300 "$1 runs with systemd" on "$1" systemctl is-active multi-user.target
    within 300 "RabbitMQ's unit runs" on "$1" rabbitmqctl --timeout 10 await_startup
}

# on HOST COMMAND...: runs the command on a host, as root.
on() {
    nsenter -t "${host_pid[$1]}" -m -n -p -u -i -C -- env -i \
        PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin LC_ALL=C.UTF-8 \
        HOME=/root DEBIAN_FRONTEND=noninteractive "${@:2}"
}

# as_node HOST UNIT OPTIONS... -- ARGUMENTS...: runs erl as RabbitMQ's user in a unit of systemd,
# with these options of systemd-run.
as_node() {
    local host=$1 unit=$2 options=()
    shift 2
    while [[ $1 != -- ]]; do options+=("$1") && shift; done
    shift
    # In a unit file each value is on one line.
    on "$host" systemd-run --quiet --uid=rabbitmq -E HOME=/var/lib/rabbitmq -E PATH=/usr/bin:/bin \
        "--unit=$unit" ${options[@]+"${options[@]}"} erl -noinput "${@//$'\n'/ }"
}

# said HOST UNIT TEXT: whether the unit has printed the text.
said() { on "$1" journalctl "_SYSTEMD_UNIT=$2.service" -o cat | grep -q "$3"; }

# watch_nodes HOST NODES: starts a node that reports when it loses another one. NODES is a list in
# Erlang's syntax.
watch_nodes() {
    as_node "$1" watch -- -sname watch -eval "
        net_kernel:monitor_nodes(true),
        [pong = net_adm:ping(Node) || Node <- $2],
        io:format(\"watches~n\"),
        (fun L() -> receive M -> io:format(\"~p~n\", [M]), L() end end)()."
    within 180 "a node on $1 is connected to $2" said "$1" watch watches
}

# lost HOST: whether the watching node there has lost one that should stay. Nodes that "finds"
# starts come and go.
lost() { said "$1" watch 'nodedown,\(rabbit\|watch\)@'; }

# finds HOST NODES: whether a new node on a host reaches these.
finds() {
    as_node "$1" "new$RANDOM$RANDOM" --wait -- -sname "new$RANDOM" -eval "
        halt(case [pong || Node <- $2, net_adm:ping(Node) =/= pong] of [] -> 0; _ -> 1 end)."
}

names() { on "$1" epmd -names | sed -n 's/^name \([^ ]*\) at port .*/\1/p' | sort | tr '\n' ' '; }

# has_names HOST: whether its epmd, ours or the C program, has RabbitMQ and the watching node.
has_names() { [[ $(names "$1") == "rabbit watch " ]]; }
