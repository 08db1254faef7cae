# shellcheck shell=bash
# Mnesia and RabbitMQ under load, through restarts of their peers. Sourced by the test "compose",
# whose three brokers must run.

# Starts a plain node in its own container, with the Erlang and the variables of the brokers' image.
start_database() {
    logged compose "$1" run -d --no-deps --name db "$2" \
        erl -noinput -sname "db@db-$1" -setcookie restarts -pa /tmp &&
        on "$1" docker cp "${work:?}/load.beam" db:/tmp/
}

in_database() {
    on h1 docker exec db erl -noinput -hidden -sname "ask$RANDOM@db-h1" -setcookie restarts \
        -eval "io:write(erpc:call('db@db-h1', load, $1, [${2:-}])), halt()."
}

# give_load HOST BROKER
give_load() {
    compose "$1" cp "$work/load.beam" "$2:/tmp/" &&
        compose "$1" exec -T "$2" rabbitmqctl eval '{module, _} = code:load_abs("/tmp/load").'
}

in_broker() { compose h1 exec -T broker1 rabbitmqctl eval "load:$1()."; }

# restart_peer HOST HOW
restart_peer() {
    case $2 in
    stopped) compose "$1" restart --no-deps peer ;;
    killed) compose "$1" kill peer && compose "$1" start peer ;;
    replaced) compose "$1" up -d --force-recreate peer ;;
    emptied)
        compose "$1" rm -sf peer && on "$1" docker volume rm epmesh-rabbitmq_peer &&
            compose "$1" up -d peer
        ;;
    moved) # another container takes its address
        compose "$1" rm -sf peer &&
            on "$1" docker run -d --network epmesh-rabbitmq_default rabbitmq:4 sleep 3600 &&
            compose "$1" up -d peer
        ;;
    esac
}

restart_both_peers() {
    restart_peer h1 "$1" &
    restart_peer h2 "$1" && wait $!
}

# The databases are one pair, and the third broker has two others. Each pair must have talked, or
# its outages would add up to a tick timeout.
cables_are_back() {
    (($(epmesh h2 cables | grep -cE 'db@db-h|rabbit@mq3') >= 3)) && in_database round_trip &&
        compose h2 exec -T broker3 rabbitmqctl eval \
            '{[ok, ok, ok], []} = rpc:multicall(load, round_trip, []).'
}

test_restarts() {
    local how host
    erlc -Werror -o "$work" "${root:?}/packaging/test/lib/load.erl"
    check "h1 starts a database" start_database h1 broker1
    check "h2 starts another" start_database h2 broker3
    within 60 "both have registered" eval 'epmesh h1 lookup db@db-h1 && epmesh h1 lookup db@db-h2'
    check "Mnesia is under load" logged in_database mnesia "'db@db-h2'"
    check "the brokers have the load's code" logged \
        eval 'give_load h1 broker1 && give_load h1 broker2 && give_load h2 broker3'
    check "the queue is under load" logged in_broker publish
    for how in stopped killed replaced emptied moved; do
        for host in h1 h2; do
            check "the peer of $host is $how" logged restart_peer $host $how
            within 50 "the cables are back" cables_are_back
        done
        check "both peers are $how at once" logged restart_both_peers $how
        within 50 "the cables are back" cables_are_back
    done
    check "Mnesia saw no nodedown, and both nodes have all rows" says '^\{whole,' in_database finish
    echo "$(<"$work/log") (writes, resumptions)"
    check "no broker saw a nodedown, and the queue has all messages" says '^\{whole,' in_broker finish
    echo "$(<"$work/log") (messages, resumptions)"
}
