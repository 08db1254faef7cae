# A peer, and three replicas of a release that form a cluster through it. Run bin/package once, then
# "docker compose up" here, and open http://localhost:4371. One host needs none of the variables;
# docs/containers.md says how to set them for several.
name: epmesh

services:
  peer:
    image: epmesh
    build:
      context: ../../target/package
      dockerfile: ../../packaging/docker/Dockerfile
    hostname: ${HOST_NAME:-}
    environment:
      # The replicas register here, and their connections pass through the relay.
      EPMESH_REGISTER_ALLOW: &subnet ${SUBNET:-172.30.69.0/24}
      EPMESH_RELAY: module
      EPMESH_HTTP: 0.0.0.0:4371
      EPMESH_KEY: ${EPMESH_KEY:-}
      EPMESH_JOIN: ${EPMESH_JOIN:-}
      # Other hosts cannot reach the container's own address.
      EPMESH_ADVERTISE: ${HOST_ADDRESS:-}
      EPMESH_GOSSIP_ADVERTISE: ${HOST_ADDRESS:-}
    ports:
      - ${HOST_ADDRESS:-127.0.0.1}:4370:4370 # gossip
      - ${HOST_ADDRESS:-127.0.0.1}:4372:4372 # relay
      - 127.0.0.1:4371:4371 # dashboard
    volumes: [peer:/var/lib/epmesh]
    read_only: true
    cap_drop: [ALL]
    security_opt: [no-new-privileges]
    restart: unless-stopped

  # Put your own release here. It needs the Erlang client and EPMESH_PEER.
  app:
    build:
      context: ../../erlang-client
      dockerfile: ../examples/compose/app.Dockerfile
    deploy:
      replicas: 3
    environment:
      EPMESH_PEER: peer
      COOKIE: ${COOKIE:-mesh_example}
    depends_on: [peer]
    restart: unless-stopped

networks:
  default:
    ipam:
      config:
        - subnet: *subnet

volumes:
  peer:
