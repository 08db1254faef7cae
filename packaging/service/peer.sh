# shellcheck shell=sh
# Sets up, starts and stops the peer's service, for the .deb and for ./install. Sourced after
# epmd.sh; POSIX sh.

peer=/usr/lib/epmesh/bin/epmesh
drop_ins=/etc/systemd/system/epmesh.socket.d

# The caller sets this unless the installation is new.
previous_version=

# Other users may read the files for the nodes' resolver, and nothing else.
close_state() {
    find /var/lib/epmesh -mindepth 1 -maxdepth 1 ! -name inetrc ! -name hosts ! -name hosts.system \
        ! -name hosts.client ! -name inetrc.forward ! -name hosts.forward ! -name port-base \
        ! -type l -exec chmod o= {} +
}

# Gives the peer what root has written. Its own files keep their group, which tls needs.
own_state() { find /var/lib/epmesh ! -user epmesh -exec chown -h epmesh:epmesh {} +; }

state() {
    install -d -m 751 -o epmesh -g epmesh /var/lib/epmesh
    close_state
    # The nodes' key has its own group, because the group epmesh can read the token.
    [ -e /var/lib/epmesh/tls ] || [ -L /var/lib/epmesh/tls ] ||
        install -d -m 2750 -o epmesh -g epmesh-tls /var/lib/epmesh/tls
    install -d -m 750 -o root -g epmesh /etc/epmesh
    if [ ! -e /etc/epmesh/operator ]; then
        (umask 077 && head -c 32 /dev/urandom | base64 >/etc/epmesh/operator.new)
        chgrp epmesh /etc/epmesh/operator.new
        chmod 640 /etc/epmesh/operator.new
        mv /etc/epmesh/operator.new /etc/epmesh/operator
    fi
}

# Copies the template $1 if there is no configuration. It is no conffile, so dpkg never asks about
# it. The settings that only a new installation gets are in a second file, which stays in effect if
# the operator brings a whole configuration.
configure() {
    [ -e /etc/epmesh.conf ] || [ -L /etc/epmesh.conf ] || install -m 644 "$1" /etc/epmesh.conf
    [ -z "$previous_version" ] && [ ! -e /etc/epmesh.conf.defaults ] || return 0
    cat >/etc/epmesh.conf.defaults.new <<END
# Written when epmesh was first installed. A key in /etc/epmesh.conf takes precedence.

# Whether the peer connects clients of a forwarded port (EPMESH_VIA) to nodes.
remote-access = false
END
    chmod 644 /etc/epmesh.conf.defaults.new
    mv /etc/epmesh.conf.defaults.new /etc/epmesh.conf.defaults
}

# Saves the names of a running epmd for the peer. "$@": more flags.
import() {
    imported=yes
    "$peer" import --config /etc/epmesh.conf "$@" || {
        imported=
        echo "epmesh: could not take over the names of the running epmd. Nodes on OTP 23.3 or" \
            "newer register again automatically; restart older ones." >&2
    }
    # A socket unit with its own addresses is the one place that decides.
    if has_systemd && has_own_addresses; then rm -f /var/lib/epmesh/epmd-address; fi
    own_state
    close_state
}

has_own_addresses() {
    grep -qs '^[[:space:]]*ListenStream' "$drop_ins"/*.conf "${drop_ins%.d}"
}

# Prints epmd's active units of the type $1, with instances such as epmd@0.0.0.0.socket.
epmd_units() {
    ! has_systemd ||
        systemctl list-units --plain --no-legend --state=active "epmd.$1" "epmd@*.$1" | cut -d ' ' -f 1
}

# Restricts epmesh.socket like the sockets that it replaces, unless the operator has chosen.
restrict() {
    [ -z "$previous_version" ] || [ "$(epmd_units socket)" ] || return 0
    ! has_own_addresses || return 0
    ! grep -q '^[[:space:]]*epmd-address[[:space:]]*=' /etc/epmesh.conf || return 0
    lines=$(/usr/lib/epmesh/service/restrict)
    [ "$lines" ] || return 0
    mkdir -p "$drop_ins"
    printf '%s\n' "$lines" >"$drop_ins/50-epmd.conf"
    echo "epmesh: the port stays restricted like epmd's socket, see $drop_ins/50-epmd.conf." >&2
}

policy_allows() {
    [ ! -x /usr/sbin/policy-rc.d ] || /usr/sbin/policy-rc.d "$@" >/dev/null 2>&1 || [ $? != 101 ]
}

# Stops or restarts the unit $2 alone. deb-systemd-invoke would do the same to each unit that
# requires it, as ejabberd's requires epmd.service.
alone() {
    ! policy_allows "$2" "$1" || systemctl --job-mode=ignore-requirements "$1" "$2"
}

# Takes over the running epmd's names first, then its port, which its socket unit holds. Fails
# unless the peer reports that it is ready.
start_units() {
    import
    for type in socket service; do
        for unit in $(epmd_units "$type"); do alone stop "$unit" 2>/dev/null || :; done
    done
    # An idle socket has failed at the import, because its service may not start any more.
    systemctl reset-failed 'epmd.*' 'epmd@*' || :
    # An epmd may still run: one that no unit started, or a new one, since any `erl` that starts
    # before the port is held again starts an epmd too. It may also be the peer of a user who
    # ran `epmd -daemon` while the units were stopped.
    for _ in 1 2 3 4 5; do
        ! /usr/lib/epmesh/bin/epmd -started || {
            import --takeover
            [ "$imported" ] || "$peer" leave >/dev/null 2>&1 || :
            own_state
        }
        ! systemctl start epmesh.socket epmesh.service 2>/dev/null || return 0
        ! systemctl --quiet is-active epmesh.socket || break
    done
    return 1
}

# Asks the running peer. One that does not answer is restarted all the same.
ask() { env -i PATH="$PATH" "$peer" "$@" --config /etc/epmesh.conf 2>/dev/null || :; }

warn_of_cables() {
    host=$(ask config show | awk '$1 == "host-name" { sub(/,.*/, "", $2); print $2 }')
    [ "$host" ] || return 0
    cables=$(ask cables | awk -v host="$host" '$1 == host && $NF != "survives" { n++ } END { print n + 0 }')
    [ "$cables" = 0 ] ||
        echo "epmesh: connections between nodes that this restart of the relay ends: $cables." \
            "Check Mnesia, RabbitMQ and ejabberd for a partition." >&2
}

# Units that require the unit $1 keep running.
stop_alone() { systemctl --job-mode=ignore-dependencies stop "$1" || :; }

# Without this the other peers would list the host as orphaned for a day. Only the configuration
# says which peer and which token: the caller's variables may name others.
leave() {
    env -i PATH="$PATH" "$peer" leave --config /etc/epmesh.conf >/dev/null ||
        echo "epmesh: could not leave the mesh. If there are other hosts, run" \
            "'epmesh forget $(uname -n)' on one of them." >&2
}
