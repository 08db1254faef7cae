# shellcheck shell=sh
# Leaves the host with a port mapper when an installation fails. Sourced after peer.sh; POSIX sh.

# While this file exists, the peer's units and init script do not start, and epmd's units do.
failed=/etc/epmesh.failed

# Exists while a peer from before a failed upgrade still has the port.
give_back_drop_in=/run/systemd/system/epmesh.service.d/give-back.conf

epmd_active_units='' epmd_processes=''

reload_units() { ! has_systemd || systemctl --system daemon-reload || :; }

# Points the .deb's /usr/bin/epmd, which epmd.service runs, to $1.
link_epmd() {
    case $(readlink /usr/bin/epmd) in
    ../lib/epmesh/bin/epmd | epmd.erlang) ln -sfn "$1" /usr/bin/epmd ;;
    esac
}

# $1 is the command that tries again, here and below.
mark_failure() {
    echo "epmesh does not start, because its installation failed. Fix the cause, and run '$1'." >"$failed"
    link_epmd epmd.erlang
    reload_units
}

cancel_give_back() {
    rm -f "$give_back_drop_in"
    reload_units
}

clear_failure() {
    rm -f "$failed"
    link_epmd ../lib/epmesh/bin/epmd
    cancel_give_back
}

# Notes how epmd runs, outside containers. On many hosts its only copy is inside a release.
remember_epmd() {
    epmd_active_units=$(epmd_units socket)
    [ "$epmd_active_units" ] || epmd_active_units=$(epmd_units service)
    epmd_processes=$(grep -lsx epmd /proc/[0-9]*/comm | cut -d / -f 3 | while read -r pid; do
        [ "$(readlink "/proc/$pid/ns/net")" = "$(readlink /proc/self/ns/net)" ] || continue
        owner=$(awk '/^[UG]id:/ { printf "%s ", $2 }' "/proc/$pid/status") || continue
        program=$(readlink "/proc/$pid/exe") || continue
        ! cmp -s "$program" "/proc/$pid/exe" || echo "$pid $owner $program"
    done)
}

# Whether a port mapper answers. `epmd -daemon` returns before it listens.
port_answers() {
    for _ in $(seq 10); do
        ! /usr/lib/epmesh/bin/epmd -port 4369 -started || return 0
        sleep 0.2
    done
    return 1
}

# Stops the peer, and starts epmd as it ran before, or else the system's.
give_back() {
    if has_systemd; then
        cancel_give_back
        stop_alone epmesh.socket
        stop_alone epmesh.service
        systemctl reset-failed 'epmd.*' 'epmd@*' || :
    else
        /etc/init.d/epmesh stop >/dev/null || :
    fi
    if [ "$epmd_active_units" ]; then
        for unit in $epmd_active_units; do systemctl start "$unit" || :; done
    elif [ "$epmd_processes" ]; then
        printf '%s\n' "$epmd_processes" | while read -r pid uid gid program; do
            [ -e "/proc/$pid/exe" ] || start_epmd_as "$uid" "$gid" "$program"
        done
    fi
    if [ -z "$epmd_active_units$epmd_processes" ] || ! port_answers; then start_epmd; fi
}

# The next peer would not start, and the socket would hold the port without it.
give_back_when_peer_ends() {
    mkdir -p "${give_back_drop_in%/*}"
    cat >"$give_back_drop_in" <<END
[Service]
Restart=no
ExecStopPost=-+/usr/bin/systemd-run --no-block -p KillMode=process /usr/lib/epmesh/service/give-back
END
    reload_units
}

peer_runs() {
    if has_systemd; then systemctl --quiet is-active epmesh.service; else /etc/init.d/epmesh status; fi
}

report_failure() {
    if peer_runs; then
        outcome="The previous peer still runs. When it ends, Erlang's epmd gets the port"
    elif port_answers; then
        outcome="Erlang's epmd has the port"
    else
        outcome="No epmd answers now. The next node that boots starts one"
    fi
    echo "epmesh: the installation FAILED, because the peer does not start (see above)." >&2
    echo "epmesh: $outcome. Fix the cause, and run '$1'." >&2
    exit 1
}

# Ends an installation whose trial has failed. A working epmd or peer is left alone.
fail_before_start() {
    mark_failure "$1"
    if has_systemd; then
        if peer_runs; then
            give_back_when_peer_ends
        elif systemctl --quiet is-active epmesh.socket || systemctl --quiet is-failed epmd.socket; then
            give_back
        fi
    fi
    report_failure "$1"
}

# Ends an installation whose peer was given the port, and did not come up.
fail_after_start() {
    mark_failure "$1"
    give_back
    if has_systemd; then
        # After mark_failure, a waiting node fills the log with failed assertions, which hide the cause.
        journalctl --no-pager -o cat -n 1000 -u epmesh.service -u epmesh.socket |
            grep -v -e '^Assertion failed for' -e 'asserts failed' | tail -n 20 >&2
    else
        tail -n 5 /var/log/epmesh/epmesh.log >&2 || :
    fi
    report_failure "$1"
}
