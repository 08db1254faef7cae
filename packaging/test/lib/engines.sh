# shellcheck shell=bash
# Hosts that each have their own Docker engine, in a network namespace: h1 is 10.77.0.1, and h2 is
# 10.77.0.2. Sourced after checks.sh and bin/lib/docker.sh; bash. An engine that already runs on the
# machine is never used, because the tests give their own images the names of public ones.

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

# import_image HOST NAME BASE.tar PATH: makes an image of a Debian and a path of this machine.
import_image() {
    cp "$3" "${work:?}/image.tar"
    tar -C / -rf "$work/image.tar" "${4#/}"
    on "$1" docker import -c 'ENV PATH=/usr/local/bin:/usr/sbin:/usr/bin' \
        -c 'ENV ERL_FLAGS="+S 1:1 +sbwt none"' "$work/image.tar" "$2" >/dev/null
}

# Makes elixir:1.18 on the host $1, with Debian's older Elixir. Needs lib/debian.sh.
import_elixir() {
    debian_base "${root:?}/target/debian/releases.tar" "${debian_builder:?}"
    on "$1" docker import -c 'ENV PATH=/usr/local/bin:/usr/sbin:/usr/bin LANG=C.UTF-8' \
        -c 'ENV ERL_FLAGS="+S 1:1 +sbwt none"' "$root/target/debian/releases.tar" elixir:1.18
}

# Makes rabbitmq:4 on the host $1, with the paths and users of the public image: the broker runs as
# rabbitmq, and "docker exec" as root.
import_rabbitmq() {
    local prefix
    prefix=$(readlink -e "${root:?}/target/otp/rabbitmq4")
    import_image "$1" broker "${docker_cache:?}/chaos-${CHAOS_IMAGE#*:}.tar" "$prefix"
    on "$1" docker build -q -t rabbitmq:4 - <<END
FROM broker
ENV PATH=$prefix/lib/rabbitmq/sbin:$prefix/bin:/usr/bin HOME=/var/lib/rabbitmq LANG=C.UTF-8 \
    RABBITMQ_CONFIG_FILES=/etc/rabbitmq/conf.d RABBITMQ_MNESIA_BASE=/var/lib/rabbitmq/mnesia \
    RABBITMQ_LOGS=- RABBITMQ_LOG_BASE=/tmp
RUN /usr/sbin/useradd --system --home-dir /var/lib/rabbitmq rabbitmq && \
    install -d -m 1777 -o rabbitmq /var/lib/rabbitmq
ENTRYPOINT ["bash", "-c", \
    "((UID)) || set -- setpriv --reuid rabbitmq \"\$@\"; exec \"\$@\"", "entrypoint"]
CMD ["rabbitmq-server"]
END
}

engines_end() {
    local host
    for host in "${!engine_dir[@]}"; do
        on "$host" sh -c 'docker ps -aq | xargs -r docker rm -f' >/dev/null || :
        docker_remove "${engine_dir[$host]}"
    done
    docker_down
}
