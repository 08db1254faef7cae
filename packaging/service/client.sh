# shellcheck shell=sh
# Keeps an upgrade from replacing the Erlang client under nodes that have not loaded all of it.
# Sourced after epmd.sh; POSIX sh.

client=/usr/lib/epmesh/lib/erlang

# The clients up to 0.5.0 load each module at its first use. Later ones have the function load_whole.
check_lazy_clients() {
    [ -d "$client/epmesh" ] && ! grep -qs load_whole "$client/epmesh/ebin/epmesh_sup.beam" || return 0
    nodes=$(grep -lsz '^-progname$' /proc/[0-9]*/cmdline | while read -r cmdline; do
        describe_if_lazy "${cmdline%/*}"
    done)
    [ -z "$nodes" ] || refuse "the new Erlang client in $client could crash the nodes that run the" \
        "old one: ${nodes#, }. Stop these nodes"
}

# Prints ", NAME (process ID)" if the Erlang VM with the directory $1 may still load from $client.
describe_if_lazy() {
    flags=" $(tr '\0' ' ' <"$1/cmdline")" || return 0
    grep -qsF "${client#/usr}" "$1/cmdline" "$1/environ" || return 0
    # A container may have its own copy at that path.
    [ "$(stat -c %d:%i "$client" "$1/root$client" 2>/dev/null | uniq | wc -l)" = 1 ] || return 0
    case $flags in
    *" -mode embedded "*) return 0 ;;
    # The old flag does not cover the library for epmdless.
    *epmdless*) ;;
    *" -epmesh_preload "*) return 0 ;;
    esac
    name=$(printf '%s\n' "$flags" | sed -n 's/.* -s\{0,1\}name \([^ ]*\).*/\1 /p')
    printf ', %s(process %s)' "$name" "${1#/proc/}"
}
