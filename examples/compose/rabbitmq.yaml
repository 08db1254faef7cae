# Three unmodified RabbitMQ brokers that find each other through their peers. docs/containers.md has
# the steps.
#
# A broker looks for epmd on its own loopback, so it shares a network with its peer. A third
# container owns that network: Docker would take it from the broker whenever its owner restarts.
name: epmesh-rabbitmq

x-network: &network
  image: epmesh
  entrypoint: [sleep, infinity]
  stop_signal: SIGKILL
  healthcheck: {disable: true}
  restart: unless-stopped

x-peer: &peer
  image: epmesh
  environment:
    EPMESH_KEY: ${EPMESH_KEY:?put the key of the mesh into .env, see docs/containers.md}
    EPMESH_JOIN: mq1,mq2,mq3
  # A new broker that starts before its peer has joined the mesh would found its own cluster.
  # "epmesh wait" checks the same, but would start a JVM each time.
  healthcheck:
    test:
      - CMD
      - bash
      - -c
      - >-
        exec 3<>/dev/tcp/127.0.0.1/4371 &&
        printf 'GET /readyz?mesh HTTP/1.0\r\nHost: localhost:4371\r\n\r\n' >&3 &&
        read -r _ status _ <&3 && [[ $$status == 200 ]]
    interval: 5s
    start_period: 2m
  read_only: true
  cap_drop: [ALL]
  security_opt: [no-new-privileges]
  restart: unless-stopped

x-broker: &broker
  image: rabbitmq:4
  environment:
    RABBITMQ_ERLANG_COOKIE: ${COOKIE:?put a cookie into .env, see docs/containers.md}
    ERL_INETRC: /var/lib/epmesh/inetrc
    # Otherwise the broker or its tools may start an epmd on the port while the peer restarts.
    ERL_AFLAGS: -start_epmd false
  configs:
    - {source: discovery, target: /etc/rabbitmq/conf.d/20-discovery.conf}
  restart: unless-stopped

services:
  mq1:
    <<: *network
    # Discovery turns addresses into names, and Docker answers with the container's name.
    container_name: mq1
    hostname: mq1
    ports: ["127.0.0.1:5672:5672"]
  peer1:
    <<: *peer
    network_mode: service:mq1
    volumes: [peer1:/var/lib/epmesh]
  broker1:
    <<: *broker
    network_mode: service:mq1
    volumes: [peer1:/var/lib/epmesh:ro, broker1:/var/lib/rabbitmq]
    depends_on: {peer1: {condition: service_healthy}}

  mq2:
    <<: *network
    container_name: mq2
    hostname: mq2
    ports: ["127.0.0.1:5673:5672"]
  peer2:
    <<: *peer
    network_mode: service:mq2
    volumes: [peer2:/var/lib/epmesh]
  broker2:
    <<: *broker
    network_mode: service:mq2
    volumes: [peer2:/var/lib/epmesh:ro, broker2:/var/lib/rabbitmq]
    depends_on: {peer2: {condition: service_healthy}}

  mq3:
    <<: *network
    container_name: mq3
    hostname: mq3
    ports: ["127.0.0.1:5674:5672"]
  peer3:
    <<: *peer
    network_mode: service:mq3
    volumes: [peer3:/var/lib/epmesh]
  broker3:
    <<: *broker
    network_mode: service:mq3
    volumes: [peer3:/var/lib/epmesh:ro, broker3:/var/lib/rabbitmq]
    depends_on: {peer3: {condition: service_healthy}}

configs:
  discovery: {file: rabbitmq.conf}

volumes:
  peer1:
  peer2:
  peer3:
  broker1:
  broker2:
  broker3:
