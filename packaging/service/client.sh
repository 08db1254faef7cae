# shellcheck shell=sh
# Keeps an upgrade from replacing the Erlang client under nodes that have not loaded all of it.
# Sourced after epmd.sh; POSIX sh.

client=/usr/lib/epmesh/lib/erlang

# Lists the nodes that had loaded a whole client when a downgrade or a removal took its files away.
whole_nodes=/run/epmesh.whole-clients

# The clients up to 0.5.0 load each module at its first use. Later ones have the function load_whole.
client_loads_whole() { grep -qs load_whole "$client/epmesh/ebin/epmesh_sup.beam"; }

# Prints the directory in /proc of each Erlang VM.
erlang_vms() { grep -lsz '^-progname$' /proc/[0-9]*/cmdline | sed 's,/cmdline$,,'; }

# Prints the id and the start time of the process with the directory $1, since ids are reused.
process_identity() { sed 's/(.*)/-/' "$1/stat" 2>/dev/null | cut -d ' ' -f 1,22; }

# A VM without a name may not have started distribution, and so not have loaded its client.
remember_whole_nodes() {
    client_loads_whole || return 0
    erlang_vms | while read -r vm; do
        ! grep -qszx -e -name -e -sname "$vm/cmdline" || process_identity "$vm"
    done >"$whole_nodes"
}

check_lazy_clients() {
    [ -d "$client/epmesh" ] && ! client_loads_whole || return 0
    nodes=$(erlang_vms | while read -r vm; do describe_if_lazy "$vm"; done)
    [ -z "$nodes" ] || refuse "the new Erlang client in $client could crash the nodes that run the" \
        "old one: ${nodes#, }. Stop these nodes"
}

# Whether the flags of the VM with the directory $1, or its configuration or boot files, name the
# client. ERL_LIBS alone loads nothing.
names_client() {
    words='epmesh|epmdless|epmdpxy'
    grep -qsE "$words" "$1/cmdline" ||
        tr '\0' '\n' <"$1/cmdline" | awk '/^-/ { files = /^-(config|boot)$/; next } files' |
        while read -r file; do
            case $file in
            /*) file=$1/root$file ;;
            *) file=$1/cwd/$file ;;
            esac
            grep -lsE -D skip "$words" "$file" "$file.config" "$file.boot" || :
        done | grep -q .
}

# Prints ", NAME (process ID)" if the Erlang VM with the directory $1 may still load from $client.
describe_if_lazy() {
    flags=" $(tr '\0' ' ' <"$1/cmdline")" || return 0
    grep -qsF "${client#/usr}" "$1/cmdline" "$1/environ" || return 0
    ! grep -qsxF "$(process_identity "$1")" "$whole_nodes" || return 0
    # A container may have its own copy at that path.
    [ "$(stat -c %d:%i "$client" "$1/root$client" 2>/dev/null | uniq | wc -l)" = 1 ] || return 0
    case $flags in
    *" -mode embedded "*) return 0 ;;
    # The old client loads itself whole with that flag or under Mix, but not the library for epmdless.
    *epmdless*) ;;
    *" -epmesh_preload "* | *"/mix "*) return 0 ;;
    esac
    name=$(printf '%s\n' "$flags" | sed -n 's/.* -s\{0,1\}name \([^ ]*\).*/\1 /p')
    if names_client "$1"; then
        printf ', %s(process %s)' "$name" "${1#/proc/}"
    else
        echo "epmesh: $name(process ${1#/proc/}) has the old Erlang client on its code path." \
            "If its code calls epmesh, restart it after the upgrade." >&2
    fi
}
