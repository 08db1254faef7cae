#!/usr/bin/env bash
# The part of `bench release` that runs in its own namespaces, which end its peer and nodes:
#   release.sh ROOT PAIRS PACKAGE [OLDER_PACKAGE]
set -euo pipefail

root=$1 pairs=$2 package=$3 older=${4:-}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
export HOME=$work LANG=C.UTF-8 MIX_ENV=prod RELEASE_COOKIE=bench
# Busy waiting would make up most of the processor time.
export ERL_FLAGS='+sbwt none +sbwtdcpu none +sbwtdio none'
# shellcheck source=bin/bench-lib/spread.sh
. "$root/bin/bench-lib/spread.sh"

mix new shop --sup >/dev/null
mkdir shop/rel
sed -i '/def start(/r /dev/stdin' shop/lib/shop/application.ex <<'ELIXIR'
    for node <- String.split(System.get_env("STATIC_NODES", "")), do: Node.connect(:"#{node}")
    if System.get_env("HALT_WHEN_CONNECTED"), do: System.halt(if length(Node.list()) == 9, do: 0, else: 1)
ELIXIR

# build KIND: builds a release with standard input as its rel/env.sh.eex.
build() {
    cat >shop/rel/env.sh.eex
    (cd shop && mix release --path "$work/$1" >"$work/output" 2>&1) || {
        echo "bench: mix release failed: $(tail -n 3 output)" >&2
        exit 2
    }
}

# start_peer KIND PACKAGE PORT
start_peer() {
    "$2/bin/epmesh" start --data-dir "$work/$1.data" --epmd-port "$3" --port-base $(($3 + 1)) >"$1.log" 2>&1 &
    "$2/bin/epmesh" wait --epmd-port "$3" >/dev/null
}

# shop KIND NUMBER ARGUMENT...
shop() { RELEASE_NODE=shop$2 "$work/$1/bin/shop" "${@:3}"; }

# Prints the processor time of a command to the first node, and the time until a tenth node is
# connected to the nine others, in milliseconds.
measure() {
    local TIMEFORMAT='%U %S' start
    { time shop "$1" 1 rpc :ok >output 2>&1; } 2>&1 | awk '{ printf "%d ", ($1 + $2) * 1000 }'
    start=${EPOCHREALTIME//[.,]/}
    HALT_WHEN_CONNECTED=yes shop "$1" 10 start >output 2>&1 || {
        echo "bench: the tenth node of the $1 release did not connect: $(tail -n 3 output)" >&2
        exit 2
    }
    printf '%d ' $(((${EPOCHREALTIME//[.,]/} - start) / 1000))
}

kinds=(mesh plain)
start_peer mesh "$package" 14369
{
    echo "export ERL_EPMD_PORT=14369 EPMESH_DATA_DIR=$work/mesh.data"
    sed -n '/^# rel\/env.sh.eex/,/^```/p' "$root/docs/production.md" |
        sed "/^\`\`\`/d; s#/usr/lib/epmesh#$package#; s#shop@#shop*@#"
} | build mesh
build plain <<<"export ERL_EPMD_PORT=24369 STATIC_NODES='$(echo shop{1..9}@"$(hostname -s)")'"
if [[ $older ]]; then
    kinds+=(before)
    start_peer before "$older" 34369
    build before <<EOF
export ERL_EPMD_PORT=34369 EPMESH_AUTO_CONNECT='shop*@*' EPMESH_WAIT_SECONDS=60
eval "\$(EPMESH_DATA_DIR=$work/before.data $older/bin/epmesh env --client)"
EOF
fi
for kind in "${kinds[@]}"; do
    for i in {1..9}; do
        shop "$kind" "$i" start >"$kind.$i.log" 2>&1 &
        node=$!
        until shop "$kind" "$i" pid >/dev/null 2>&1; do kill -0 "$node"; done
    done
done

for _ in $(seq "$pairs"); do
    for kind in "${kinds[@]}"; do measure "$kind"; done
    echo
done >figures

# row LABEL COLUMN
row() {
    printf '| %s ' "$1" \
        "$(awk -v c="$2" '{ print $c }' figures | spread)" \
        "$(awk -v c="$2" '{ print $(c + 2) }' figures | spread)" \
        "$(awk -v c="$2" '{ printf "%.2f\n", $c / $(c + 2) }' figures | spread)" \
        ${older:+"$(awk -v c="$2" '{ print $(c + 4) }' figures | spread)"}
    echo '|'
}
echo "| | ms with epmesh | ms for a plain release | ratio |${older:+ ms before |}"
echo "|---|--:|--:|--:|${older:+--:|}"
row "processor time of \`bin/shop rpc\`" 1
row "from a node's start until it is connected to nine others" 2
