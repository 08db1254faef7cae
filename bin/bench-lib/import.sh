#!/usr/bin/env bash
# The part of `bench import` that runs in its own namespaces, which end its servers:
#   import.sh ETCD_DIRECTORY PAIRS EPMESH [OLDER_EPMESH]
set -euo pipefail

etcd=$1 pairs=$2 epmesh=$3 older=${4:-}
work=$(mktemp -d -p /var/tmp) # on a disk, since both programs sync their writes
servers=()
trap 'rm -rf "$work"' EXIT
# shellcheck source=bin/bench-lib/spread.sh
. "${BASH_SOURCE[0]%/*}/spread.sh"

stop_servers() {
    kill -9 "${servers[@]}"
    wait "${servers[@]}" 2>/dev/null || true
    servers=()
    rm -rf "$work/data"
}

# Runs a command with $work/input, and sets $millis.
timed() {
    local start=${EPOCHREALTIME//[.,]/}
    "$@" <"$work/input" >"$work/output" 2>&1 || {
        echo "bench: $1 failed: $(tail -n 3 "$work/output")" >&2
        exit 2
    }
    millis=$(((${EPOCHREALTIME//[.,]/} - start) / 1000))
}

rows() {
    seq "$1" | awk -v format="$2" '{ printf format, $1, $1 % 250 + 1, 9000 + $1 % 1000 }'
}

# Each program gets the same rows this often, and loses them again in between. The first and the
# last time are reported.
imports=3

# time_epmesh LAUNCHER COUNT: sets $times.
time_epmesh() {
    local i
    for i in 1 2 3; do
        "$1" start --data-dir "$work/data/$i" --host-name "h$i" --key-file "$work/key" \
            --epmd-port "2${i}369" --port-base "2${i}370" --gossip-address 127.0.0.1 \
            --join 127.0.0.1:21370 >"$work/$i.log" 2>&1 &
        servers+=($!)
    done
    for i in 1 2 3; do
        "$1" wait --epmd-port "2${i}369" --timeout 2m >/dev/null
    done
    times=()
    for ((i = 1; i <= imports; i++)); do
        if ((i > 1)); then
            echo 'n1@db 10.1.0.1:1' >"$work/input"
            timed "$1" mappings import --epmd-port 21369 --prune '*' -
        fi
        rows "$2" 'n%d@db 10.1.0.%d:%d\n' >"$work/input"
        timed "$1" mappings import --epmd-port 21369 -
        times+=("$millis")
    done
    stop_servers
}

# time_etcd COUNT: sets $times.
time_etcd() {
    local i part total
    local members=m1=http://127.0.0.1:21380,m2=http://127.0.0.1:22380,m3=http://127.0.0.1:23380
    local client=("$etcd/etcdctl" --endpoints 127.0.0.1:21379 --command-timeout 5m)
    for i in 1 2 3; do
        "$etcd/etcd" --name "m$i" --data-dir "$work/data/$i" --initial-cluster "$members" \
            --{listen,initial-advertise}-peer-urls="http://127.0.0.1:2${i}380" \
            --{listen,advertise}-client-urls="http://127.0.0.1:2${i}379" \
            --max-txn-ops "$1" --max-request-bytes 10000000 >"$work/$i.log" 2>&1 &
        servers+=($!)
    done
    "${client[@]}" put ready yes >/dev/null 2>&1
    # etcdctl sends at most 2 MiB in one request.
    rows "$1" 'put n%d@db 10.1.0.%d:%d\n' | split -l 50000 - "$work/data/part."
    times=()
    for ((i = 1; i <= imports; i++)); do
        ((i == 1)) || "${client[@]}" del --prefix n >/dev/null
        total=0
        for part in "$work"/data/part.*; do
            { echo && cat "$part" && printf '\n\n'; } >"$work/input"
            timed "${client[@]}" txn
            total=$((total + millis))
        done
        times+=("$total")
    done
    stop_servers
}

"$epmesh" keys new "$work/key" >/dev/null
echo "| mappings | import | ms for epmesh | ms for etcd | ratio |${older:+ ms before |}"
echo "|--:|---|--:|--:|--:|${older:+--:|}"
for count in 10000 100000; do
    rm -f "$work"/{first,third}
    for _ in $(seq "$pairs"); do
        time_epmesh "$epmesh" "$count"
        first=${times[0]} third=${times[-1]}
        time_etcd "$count"
        first+=" ${times[0]}" third+=" ${times[-1]}"
        [[ ! $older ]] || time_epmesh "$older" "$count"
        echo "$first ${times[0]}" >>"$work/first"
        echo "$third ${times[-1]}" >>"$work/third"
    done
    for import in first third; do
        awk '{ printf "%d %d %.2f %d\n", $1, $2, $1 / $2, $3 }' "$work/$import" >"$work/times"
        cells=("$count" "$import")
        for column in 1 2 3 ${older:+4}; do
            cells+=("$(cut -d ' ' -f "$column" "$work/times" | spread)")
        done
        printf '| %s ' "${cells[@]}"
        echo '|'
    done
done
