# shellcheck shell=bash
# The cluster of docs/production.md, for the tests "production" and "upgrade". Sourced after
# hosts.sh; bash. The test lists its hosts in $hosts, and $deb is the package that a new host gets.

: "${root:?}" "${debian_builder:?}"

# shellcheck disable=SC2034 # for hosts.sh
hosts_packages=systemd,systemd-sysv,dbus,openssl,erlang-mnesia,$debian_builder
# shellcheck disable=SC2034
hosts_base=production.tar

evidence() {
    local host
    for host in ${hosts:?}; do
        [[ -d /proc/${host_pid[$host]:-none} ]] || continue
        echo "--- $host"
        on "$host" journalctl --no-pager -n 30 -o short-precise
    done
}

# block PATTERN: prints the page's block of code from the line that matches.
block() { block_of "$1" <"$root/docs/production.md"; }

# The same for the page on standard input.
block_of() { sed -n "\\|^$1|,/^\`\`\`/{/^\`\`\`/q;p}" | sed 's/10\.0\.0\./10.77.0./'; }

as_root() { on "$1" sh -ec "cd /root; $2"; }

release_variables() { block '# rel/env.sh.eex'; }

build_release() {
    local project=${work:?}/h1/tree/root/shop
    as_root h1 'mix new shop --sup; mkdir shop/rel'
    release_variables >"$project/rel/env.sh.eex"
    block '# rel/vm.args.eex' >"$project/rel/vm.args.eex"
    sed -i 's/\[:logger]/[:logger, :mnesia]/' "$project/mix.exs"
    block '{:ok, _} = :mnesia' | sed -i '/def start(/r /dev/stdin' "$project/lib/shop/application.ex"
    as_root h1 "openssl rand -hex 32 >~/shop.cookie; cd shop; $(block 'MIX_ENV=prod')"
    cp -a "$project/_build/prod/rel/shop" "$work/shop"
}

copy_files() {
    local tree=$work/$1/tree
    cp -a "$work/shop" "$tree/opt/"
    cp "${deb:?}" "${deb%/*}"/epmesh-*-linux-*.tar.gz "$tree/root/"
    block '# /etc/systemd/system/shop.service' >"$tree/etc/systemd/system/shop.service"
    as_root "$1" 'adduser --quiet --system --no-create-home shop; chown shop /opt/shop/releases/COOKIE'
}

# run HOST LINE: runs a command of the page.
run() {
    local line=${2/#apt install/apt install -y}
    as_root "$1" "${line/#apt remove/apt remove -y}" >>"$work/$1/commands.log" 2>&1 ||
        fail "$1: $2: $(tail -n 3 "$work/$1/commands.log")"
}

# install_peer HOST JOIN: runs the page's commands for a host. The first host creates the key.
install_peer() {
    local line lines
    mapfile -t lines < <(block 'apt install')
    for line in "${lines[@]}"; do
        if [[ $line != *"# on h1 only" ]]; then
            run "$1" "${line/h1,h2/$2}"
        elif [[ -e $work/mesh.pem ]]; then
            cp -p "$work/mesh.pem" "$work/$1/tree/root/"
        else
            run "$1" "$line"
            cp -p "$work/$1/tree/root/mesh.pem" "$work/"
        fi
    done
}

rpc() { on "$1" /opt/shop/bin/shop rpc "$2"; }

rows=0
write_row() {
    rows=$((rows + 1))
    check "$1 writes row $rows" rpc "$1" \
        "{:atomic, :ok} = :mnesia.sync_transaction(fn -> :mnesia.write({:stock, $rows, :tea}) end)"
}

# is_whole HOST HOSTS: whether Mnesia there runs with the nodes of these hosts, by the page's
# command, and has all rows on its own disc.
is_whole() {
    [[ $(as_root "$1" "$(block "/opt/shop/bin/shop rpc 'IO")" | grep -o 'h[0-9]' | sort | xargs) == "$2" ]] &&
        rpc "$1" "{:disc_copies, $rows} = {:mnesia.table_info(:stock, :storage_type), :ets.info(:stock, :size)}"
}

# agree WHEN HOSTS: checks that the nodes of these hosts form one cluster, also after another write.
agree() {
    local host
    for host in $2; do within 120 "$1, $host is in the cluster of $2" is_whole "$host" "$2"; done
    write_row "$host"
    check "and ${2%% *} has it" is_whole "${2%% *}" "$2"
}

logged() { on "$1" journalctl -b -u shop -o cat | grep -q "$2"; }

# Whether the node has joined at its first start, and without a warning of the client.
started_cleanly() { [[ $(on "$1" systemctl show -P NRestarts shop) == 0 ]] && ! logged "$1" 'epmesh: '; }

await_boot() { within 300 "$1 runs with systemd" on "$1" systemctl is-active multi-user.target; }

boot() {
    host_start "${1#h}"
    await_boot "$1"
}

has_state() { as_root "$1" "$(block 'epmesh cluster')" | grep -q "^$2 *$3"; }

start_cluster() {
    local host
    for host in h1 h2 h3 h4; do boot "$host"; done
    check "Mix builds the release" build_release
    for host in h1 h2 h3 h4; do copy_files "$host"; done
    for host in h1 h2 h3; do install_peer "$host" h1,h2; done
    run h1 'systemctl enable --now shop'
    within 120 "the first node starts" rpc h1 'true = is_pid(Process.whereis(Shop.Supervisor))'
    run h1 "$(block "/opt/shop/bin/shop rpc '{:atomic, :ok} = :mnesia.change")"
    for host in h2 h3; do run "$host" 'systemctl enable --now shop'; done
    agree "at first" "h1 h2 h3"
}

# reboot_with_late_link HOST HOSTS WRITER: the writer adds a row while the host is down.
reboot_with_late_link() {
    host_stop "$1"
    write_row "$3"
    host_start "${1#h}"
    ip link set "$1" nomaster
    await_boot "$1"
    sleep 30
    within 60 "$1's peer has given up waiting for the others" on "$1" epmesh wait --timeout 1s
    ip link set "$1" master mesh
    agree "after a reboot with a late link" "$2"
    check "its node has waited for the link" started_cleanly "$1"
}
