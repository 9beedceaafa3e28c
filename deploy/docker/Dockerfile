# The image of both server processes. Build it from the source tree, after ./halcyon build:
#
#   docker build -f deploy/docker/Dockerfile -t halcyon .
#   docker run --rm halcyon version
#
# Any base image will do that has Java 25, bash and glibc with libstdc++ (RocksDB needs them).
ARG BASE_IMAGE=eclipse-temurin:25-jre
FROM ${BASE_IMAGE}

# .dockerignore leaves out lib/chaos.
COPY tools/cli/target/lib/ /opt/halcyon/lib/
COPY halcyon /opt/halcyon/bin/halcyon
COPY deploy/config/ /opt/halcyon/config/
COPY LICENSE NOTICE /opt/halcyon/

RUN groupadd --system --gid 7400 halcyon \
 && useradd --system --uid 7400 --gid halcyon --home-dir /data --no-create-home halcyon \
 && mkdir -p /data && chown halcyon:halcyon /data && chmod 700 /data \
 && ln -s /opt/halcyon/bin/halcyon /usr/local/bin/halcyon \
 && halcyon archive-classes && rm -rf /tmp/*

ENV HALCYON_NODE_DATA=/data
# glibc keeps up to eight arenas for each core of the machine, and freed memory in all of them.
ENV MALLOC_ARENA_MAX=2
USER 7400:7400
WORKDIR /data
VOLUME /data

# Router: gRPC, PostgreSQL, HTTP. Node: gRPC, Raft, HTTP.
EXPOSE 7400 7432 7480 7410 7411 7481
STOPSIGNAL SIGTERM
ENTRYPOINT ["/opt/halcyon/bin/halcyon"]
CMD ["--help"]
