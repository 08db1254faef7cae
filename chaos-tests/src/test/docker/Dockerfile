# A host of the runs under faults, with Internet; bin/test-lib/docker.sh makes the same by
# debootstrap. The JDK and epmesh are mounted when a run starts.
FROM debian:stable-slim
COPY packages /
RUN apt-get update \
    && apt-get install -y --no-install-recommends $(cat /packages) \
    && rm -rf /packages /var/lib/apt/lists/*
