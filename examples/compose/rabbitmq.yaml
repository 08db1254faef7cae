# Three unmodified RabbitMQ brokers, on one host or several, with one peer on each host.
# docs/containers.md has the steps. Across hosts, quorum queues work, but stream queues do not.
name: epmesh-rabbitmq

x-broker: &broker
  image: rabbitmq:4
  # Otherwise "exec" runs rabbitmqctl as root, which can leave a cookie file that only root reads.
  user: rabbitmq
  stop_grace_period: 45s # a stopping node waits up to 30 s for a peer
  environment:
    ERL_AFLAGS: -args_file /epmesh/vm.args
    EPMESH_PEER: peer
    RABBITMQ_ERLANG_COOKIE: ${COOKIE:?put a cookie into .env, see docs/containers.md}
  configs:
    - {source: discovery, target: /etc/rabbitmq/conf.d/20-discovery.conf}
  depends_on: {peer: {condition: service_healthy}}
  restart: unless-stopped

services:
  peer:
    extends: {file: compose.yaml, service: peer}

  broker1:
    <<: *broker
    hostname: mq1
    ports: ["127.0.0.1:5672:5672"]
    volumes: [client:/epmesh:ro, broker1:/var/lib/rabbitmq]
  broker2:
    <<: *broker
    hostname: mq2
    ports: ["127.0.0.1:5673:5672"]
    volumes: [client:/epmesh:ro, broker2:/var/lib/rabbitmq]
  broker3:
    <<: *broker
    hostname: mq3
    ports: ["127.0.0.1:5674:5672"]
    volumes: [client:/epmesh:ro, broker3:/var/lib/rabbitmq]

configs:
  discovery: {file: rabbitmq.conf}

networks:
  default:
    ipam:
      config:
        - subnet: ${SUBNET:-172.30.69.0/24}

volumes:
  peer:
  client:
  broker1:
  broker2:
  broker3:
