# shellcheck shell=bash
# Hosts that each have their own Docker engine, in a network namespace: h1 is 10.77.0.1, and h2 is
# 10.77.0.2. Sourced after checks.sh and bin/test-lib/docker.sh; bash. An engine that already runs
# on the machine is never used, because the tests give their own images the names of public ones.

declare -A engine_dir=()

# shellcheck disable=SC2154 # docker_start sets both
engine_start() {
    docker_start || skip "$docker_missing"
    engine_dir[$1]=$docker_dir docker_dir=''
    on "$1" ip link set lo up
    docker_image || skip "$docker_missing"
}

# on HOST COMMAND...: runs the command in the host's network, with its engine.
on() {
    DOCKER_HOST=unix://${engine_dir[$1]}/socket \
        nsenter --net="/run/netns/${engine_dir[$1]##*/}" "${@:2}"
}

engines_connect() {
    local host
    on h1 ip link add eth0 type veth peer name eth0 netns "${engine_dir[h2]##*/}"
    for host in h1 h2; do
        on $host ip address add "10.77.0.${host#h}/24" dev eth0
        on $host ip link set eth0 up
    done
}

engines_end() {
    local host
    for host in "${!engine_dir[@]}"; do
        on "$host" sh -c 'docker ps -aq | xargs -r docker rm -f' >/dev/null || :
        docker_remove "${engine_dir[$host]}"
    done
    docker_down
}
