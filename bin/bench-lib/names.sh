#!/usr/bin/env bash
# The part of `bench names` that runs in its own namespaces, which end its peer:
#   names.sh EPMESH CLIENT_DIRECTORY ROUNDS [HOSTS]
set -euo pipefail

epmesh=$1 client=$2 rounds=$3
work=$(mktemp -d -p /var/tmp) # on a disk, since the peer syncs its writes
trap 'rm -rf "$work"' EXIT
shapes=("1000 1" "1000 1000" "100000 1" "100000 1000" "100000 50000")
[[ ! ${4:-} ]] || shapes=("1000 $4" "100000 $4")
http=http://127.0.0.1:4371
(umask 077 && od -An -N32 -tx1 /dev/urandom | tr -d ' \n' >"$work/token")
export EPMESH_OPERATOR_FILE=$work/token

start_peer() {
    "$epmesh" start --data-dir "$work/data" --host-name h1 --operator-file "$work/token" \
        --relay all >"$work/log" 2>&1 &
    peer=$!
    until timeout 120 epmd -names >/dev/null 2>&1; do
        kill -0 "$peer"
        sleep 0.02
    done
}

stop_peer() {
    kill "$peer"
    wait "$peer" || true
}

# Waits until the peer has finished the work that follows a change, such as writing its hosts file.
settle() {
    local was=-100 now
    while now=$(awk '{ print $14 + $15 }' "/proc/$peer/stat") && ((now - was > 10)); do
        was=$now
        sleep 1
    done
}

# once LABEL COMMAND...: records how many milliseconds the command takes. Exit code 1 is accepted,
# which doctor and cut give because no mapped node runs.
once() {
    local start=${EPOCHREALTIME//[.,]/} code=0
    "${@:2}" >"$work/output" 2>&1 || code=$?
    if ((code > 1)) || [[ $code == 1 && $1 != *doctor* && $1 != *cut* ]]; then
        echo "bench: $1 failed: $(tail -n 3 "$work/output")" >&2
        exit 2
    fi
    printf '%s\t%d\n' "$1" $(((${EPOCHREALTIME//[.,]/} - start) / 1000)) >>"$times"
}

command_line() { once "\`epmesh $*\`" "$epmesh" "$@"; }

resource() {
    once "\`$1 $2\`" curl -sSf -H 'X-Epmesh: 1' -H "Authorization: Bearer $(<"$work/token")" \
        -X "$1" "$http$2" "${@:3}"
}

# The first call of a VM also opens its session, and the first DNS query builds the peer's index.
# shellcheck disable=SC2016 # the backticks are Markdown
from_erlang() {
    erl -noinput -pa "$client/epmesh/ebin" -eval '
        Time = fun(Label, Call) ->
            {Micros, _} = timer:tc(Call),
            io:format("~s\t~b~n", [Label, Micros div 1000])
        end,
        Server = [{nameservers, [{{127, 0, 0, 1}, 4373}]}, {timeout, 30000}],
        Time("a DNS query", fun() ->
            [_] = inet_res:lookup("worker1.epmesh.internal", in, a, Server)
        end),
        Time("a registration", fun() ->
            {ok, Socket} = gen_tcp:connect({127, 0, 0, 1}, 4369, [binary, {active, false}]),
            ok = gen_tcp:send(Socket, <<14:16, "x", 9000:16, 77, 0, 6:16, 5:16, 1:16, "r", 0:16>>),
            {ok, <<_, 0, _/bits>>} = gen_tcp:recv(Socket, 0)
        end),
        {ok, _} = application:ensure_all_started(epmesh),
        Time("`epmesh:lookup/1`", fun() -> {ok, _} = epmesh:lookup("worker1@host0") end),
        Time("`epmesh:add_node/3`", fun() -> ok = epmesh:add_node("x@host0", "192.0.2.1", 1) end),
        Time("`epmesh:remove_node/1`", fun() -> ok = epmesh:remove_node("x@host0") end),
        Time("`net_adm:names/1`", fun() -> {ok, [_ | _]} = epmesh_epmd:names("other") end),
        Time("`epmesh:cables/0`", fun() -> [] = epmesh:cables() end),
        Time("`epmesh:names/0`", fun() -> [_ | _] = epmesh:names() end),
        Time("`epmesh:list_nodes/0`", fun() -> [_ | _] = epmesh:list_nodes() end),
        Time("`epmesh:subscribe/0`", fun() -> {ok, _} = epmesh:subscribe() end),
        halt().' >>"$times"
}

one_round() {
    command_line lookup worker1@host0
    command_line names --match 'worker1@*'
    command_line names
    command_line mappings
    command_line add-node x@host0 192.0.2.1:1
    command_line remove-node x@host0
    once "\`epmesh add-node\` of a new host" "$epmesh" add-node "x@new$1" 192.0.2.1:1
    "$epmesh" remove-node "x@new$1" >/dev/null
    command_line cut worker1@host0 'x*@*'
    command_line cables
    command_line fix --all
    command_line version
    command_line peers
    command_line cluster
    command_line events
    command_line config show
    command_line env --client
    command_line status
    command_line doctor
    command_line doctor worker1@host0
    resource GET /metrics
    resource GET /api/v1/status
    resource GET /api/v1/nodes/worker1@host0
    resource GET /api/v1/mappings/worker1@host0
    resource GET '/api/v1/names?match=worker1@*'
    resource GET /api/v1/names
    resource GET /api/v1/mappings
    resource PUT /api/v1/mappings/x@host0 -d '{"host":"192.0.2.1","port":1}'
    resource DELETE /api/v1/mappings/x@host0
    from_erlang
}

# measure NAMES HOSTS. Room is left for the mappings and rules that the rounds add.
measure() {
    times=$work/times.$1.$2
    seq $(($1 - 3 * rounds - 2)) | awk -v hosts="$2" \
        '{ printf "worker%d@host%d 192.0.2.1:%d\n", $1, ($1 - 1) % hosts, 1024 + $1 % 60000 }' >"$work/list"
    echo 'only@other 192.0.2.2:1' >>"$work/list"
    start_peer
    "$epmesh" wait >/dev/null
    once "the import" "$epmesh" mappings import "$work/list"
    stop_peer
    once "a restart, until the EPMD port answers" start_peer
    "$epmesh" wait --timeout 2m >/dev/null
    settle
    awk '/RssAnon/ { printf "private memory then, in MiB\t%d\n", $2 / 1024 }' "/proc/$peer/status" >>"$times"
    for round in $(seq "$rounds"); do
        one_round "$round"
    done
    stop_peer
    rm -rf "$work/data"
}

files=() header='| |' rule='|---|'
for shape in "${shapes[@]}"; do
    read -r names hosts <<<"$shape"
    echo "bench: $names names on $hosts hosts" >&2
    measure "$names" "$hosts"
    files+=("$times") header+=" $names names, $hosts hosts |" rule+='--:|'
done

echo "Milliseconds at one peer: the medians of $rounds rounds, and single runs in the first rows."
printf '\n%s\n%s\n' "$header" "$rule"
cut -f 1 "$times" | awk '!seen[$0]++' | while IFS= read -r label; do
    line="| $label |"
    for file in "${files[@]}"; do
        line+=$(awk -F '\t' -v label="$label" '$1 == label { print $2 }' "$file" | sort -n |
            awk '{ all[NR] = $1 } END { printf " %d |", all[int((NR + 1) / 2)] }')
    done
    echo "$line"
done
