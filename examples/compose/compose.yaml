# A peer, and three replicas of a stock Mix release that form a cluster through it. Run
# "docker compose up" here, and open http://localhost:4371. One host needs no variables;
# docs/containers.md says how to set them for several.
name: epmesh

services:
  peer:
    image: epmesh
    build: ../..
    pull_policy: never # no registry has our image under this name
    hostname: ${HOST_NAME:-}
    environment:
      # Nodes register here, and their connections pass through the relay.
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
      # For a laptop's forwarded port. It gives all users of this host a container's rights.
      # - 127.0.0.1:14369:4369
    volumes: [peer:/var/lib/epmesh, client:/epmesh]
    # Healthy once it has joined the mesh. A node that starts earlier would find no others.
    # Older engines wait one interval before the first check, so it is short. Later checks start
    # no JVM. /dev/shm is empty after each start.
    healthcheck:
      test: if [ -e /dev/shm/joined ]; then epmd -started; else epmesh wait && touch /dev/shm/joined; fi
      interval: 5s
      timeout: 90s
      start_period: 2m
    read_only: true
    cap_drop: [ALL]
    security_opt: [no-new-privileges]
    restart: unless-stopped

  # Put your own image here, as it is.
  app:
    build: {context: ., dockerfile: app.Dockerfile}
    deploy:
      replicas: 3
    stop_grace_period: 45s # a stopping node waits up to 30 s for a peer
    volumes: [client:/epmesh:ro]
    environment:
      ERL_AFLAGS: -args_file /epmesh/vm.args
      RELEASE_MODE: interactive # for mix
      CODE_LOADING_MODE: interactive # for rebar3
      EPMESH_PEER: peer
      EPMESH_AUTO_CONNECT: app@*
      RELEASE_COOKIE: ${COOKIE:-} # if empty, the one that was built into the image
    depends_on: {peer: {condition: service_healthy}}
    restart: unless-stopped

networks:
  default:
    ipam:
      config:
        # Each host needs its own, or names such as app@172.30.69.3 clash.
        - subnet: *subnet

volumes:
  peer:
  client:
