# shellcheck shell=sh
# Checks that Erlang's epmd or an installed epmesh can be replaced, and starts epmd again. Sourced;
# POSIX sh. It needs no other file of epmesh, because it is also used before they are unpacked and
# after they are removed.

has_systemd() { [ -d /run/systemd/system ]; }

refuse() {
    echo "epmesh: not installed, since $*, and install again." >&2
    exit 1
}

# The previous release. SoftwareVersion.java has the same number.
oldest_version=0.10.0

# Refuses to replace the installed version $1 if that would skip a release. Its peer and its running
# nodes may not work with this one.
check_upgrade_from() {
    printf '%s\n' "$oldest_version" "$1" | sort -CV ||
        refuse "version $1 is installed, and an upgrade must not skip a release. Upgrade all hosts" \
            "to $oldest_version and restart their nodes, or stop this host's nodes and remove epmesh," \
            "which keeps its data"
}

# The package keeps epmd's units inactive. systemd would stop a unit that is bound to them, and
# would not start one that has them as a requisite.
check_bound_units() {
    needing=$(systemctl show --value -p BoundBy -p RequisiteOf epmd.service epmd.socket 'epmd@*' | xargs)
    [ -z "$needing" ] ||
        refuse "these units run only while epmd's units do: $needing. Change their BindsTo= or" \
            "Requisite= to Requires=, run 'systemctl daemon-reload'"
}

# Whether the service $1 is one that the package replaces. An instance such as epmd@0.0.0.0.service
# is, if its socket unit has the EPMD port.
is_replaced() {
    case $1 in
    epmd@*) systemctl show --value -p Listen "${1%.service}.socket" | grep -q ':4369 ' ;;
    *) [ "$1" = epmd.service ] ;;
    esac
}

# The takeover would end such a unit, and with it those that require it.
check_own_epmd_units() {
    grep -lsx epmd /proc/[0-9]*/comm | cut -d / -f 3 | while read -r pid; do
        unit=$(sed -n 's|^.*:/system.slice.*/\([^/]*\.service\)$|\1|p' "/proc/$pid/cgroup" | head -n 1)
        [ -z "$unit" ] || is_replaced "$unit" ||
            [ "$(systemctl show --value -p MainPID "$unit")" != "$pid" ] ||
            refuse "$unit runs an epmd, and would end. Let other units require epmd.socket" \
                "instead, run 'systemctl daemon-reload' and 'systemctl disable --now $unit'"
    done
}

has_epmd_socket() { systemctl --quiet is-active epmd.socket 'epmd@*.socket'; }

# Starts the instances, such as epmd@0.0.0.0.socket, that are enabled or that another unit names.
# deb-systemd-invoke would leave out the latter.
start_instances() {
    systemctl list-units --plain --no-legend --state=loaded 'epmd@*.socket' | cut -d ' ' -f 1 |
        while read -r unit; do systemctl start "$unit" || :; done
}

# Runs the program $3 as a daemon with the user $1 and the group $2, on the addresses of the epmd
# that the peer has replaced.
start_epmd_as() (
    cd /
    set -- setpriv --reuid "$1" --regid "$2" --clear-groups --no-new-privs "$3" -daemon
    [ ! -r /var/lib/epmesh/epmd-address ] ||
        set -- "ERL_EPMD_ADDRESS=$(cat /var/lib/epmesh/epmd-address)" "$@"
    env -i PATH="$PATH" "$@" || :
)

# Whether the host runs its epmd as a service without a socket unit, often one of its own. Debian's
# service would start its socket, which listens on all addresses even if it is disabled.
is_epmd_service_wanted() {
    ! systemctl show --value -p Requires epmd.service | grep -qw epmd.socket || return 1
    systemctl --quiet is-enabled epmd.service 2>/dev/null ||
        [ "$(systemctl show --value -p RequiredBy -p WantedBy epmd.service | xargs)" ]
}

# Starts the system's epmd, if it has one. Running nodes register with it within two seconds.
start_epmd() {
    if has_systemd; then
        if ! has_epmd_socket && systemctl --quiet is-enabled epmd.socket 2>/dev/null; then
            systemctl start epmd.socket || :
        fi
        has_epmd_socket || start_instances
        ! has_epmd_socket || return 0
        ! is_epmd_service_wanted || ! systemctl start epmd.service || return 0
    fi
    # Without those units, nodes had an epmd that erl started, and need one again.
    user=$(id -un epmd 2>/dev/null) || user=nobody
    [ ! -x /usr/bin/epmd ] || start_epmd_as "$user" "$(id -g "$user")" /usr/bin/epmd
}
