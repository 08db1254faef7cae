# The image of a peer, from the sources. It needs nothing but Docker:
#     docker build -t epmesh .
# BASE is any image with glibc, bash and coreutils. docs/containers.md says how to run it.
ARG BASE=debian:stable-slim

# Later releases of OTP load what 25 has compiled, on any processor. So this stage is never emulated.
FROM --platform=${BUILDPLATFORM:-linux} erlang:25-slim AS client
COPY erlang-client /src
RUN /src/compile /client

# The runtime and its class archives are made on the image's own processor.
FROM maven:3.10-eclipse-temurin-25 AS package
COPY --from=client /client /client
COPY . /src
RUN /src/bin/package --client /client --without-deb && \
    mkdir /package && tar -C /package -xzf /src/target/package/epmesh-*-linux-*.tar.gz

# After this COPY, the file is the same as packaging/docker/Dockerfile, which takes a built package.
FROM $BASE
COPY --from=package /package /opt/

# The user has a fixed id, which a cluster's manifests can name, and owns the volume. Nodes of any
# user may mount that to read the files inetrc and hosts; the peer keeps its other files closed.
RUN groupadd --gid 4369 epmesh && \
    useradd --uid 4369 --gid 4369 --no-create-home --home-dir /var/lib/epmesh \
        --shell /usr/sbin/nologin epmesh && \
    install -d -m 751 -o epmesh -g epmesh /var/lib/epmesh && \
    install -d -m 755 -o epmesh -g epmesh /epmesh && \
    ln -s /opt/epmesh-*/bin/* /opt/epmesh-*/share/docker/* /usr/local/bin/ && \
    epmesh version

ENV EPMESH_DATA_DIR=/var/lib/epmesh
VOLUME /var/lib/epmesh

# EPMD; gossip, with UDP only for `join = multicast`; HTTP, on loopback by default; cables
# between hosts.
EXPOSE 4369 4370 4370/udp 4371 4372

USER 4369:4369
WORKDIR /

# A new volume at /epmesh has the Erlang client as soon as the peer's container is created. A package
# that was made with --without-client still makes a peer.
RUN epmesh-offer-client || [ ! -d /opt/epmesh-*/lib/erlang ]

# Asks for the names, like a node would; needs no virtual machine.
HEALTHCHECK --interval=10s --timeout=5s --start-period=10s CMD ["epmd", "-started"]

# The virtual machine is process 1 and gets the signals: SIGTERM ends it cleanly, within 10 s.
ENTRYPOINT ["epmesh-entrypoint"]
CMD ["start"]
