# The Shared DB image: an operator, a Java runtime, and an engine from Debian. docs/how-to/docker.md explains its use.
#
#   docker build -t shareddb .
#   docker run -p 3307:3307 -e DB_INIT_PASS=yourpassword shareddb
#
# The engine is MariaDB, or PostgreSQL with --build-arg ENGINE=postgresql.
# With --build-arg PREBUILT=true, the build takes the jars that "mvn -Pimage package" has left in the working tree.
ARG BASE=debian:bookworm-slim
ARG JDK=maven:3.10-eclipse-temurin-25
ARG ENGINE=mysql

# Debian 12 has neither this JDK nor this Maven. A newer Debian's PostgreSQL could not open existing volumes.
FROM ${JDK} AS jdk

FROM ${BASE} AS tools
RUN apt-get update \
    && apt-get install -y --no-install-recommends binutils jq unzip
COPY --from=jdk /opt/java/openjdk /opt/java/openjdk
COPY --from=jdk /usr/share/maven /usr/share/maven
ENV JAVA_HOME=/opt/java/openjdk \
    PATH=/opt/java/openjdk/bin:/usr/share/maven/bin:$PATH
COPY docs/deploy/docker/build/link-runtime /usr/local/bin/
RUN link-runtime /opt/shareddb/java

FROM ${BASE} AS system
ARG ENGINE
COPY docs/deploy/docker/build/install-system /tmp/
RUN /tmp/install-system "$ENGINE" && rm /tmp/install-system

FROM tools AS application
ARG PREBUILT=false
WORKDIR /source
COPY . .
RUN [ "$PREBUILT" = true ] || { rm -rf shareddb-server/shareddb-launcher/target \
    && mvn -q -B -Pimage -pl :shareddb-launcher -am package -Dmaven.test.skip=true; }
COPY --from=system /var/lib/dpkg/status /system/status
RUN docs/deploy/docker/build/assemble /opt/shareddb /system

FROM system AS complete
ARG ENGINE
COPY --from=application /opt/shareddb /opt/shareddb
COPY docs/deploy/docker/build/record-classes /tmp/
# A build for another processor starts no nodes, because an emulated MariaDB can exhaust the machine's memory.
ARG BUILDARCH
ARG TARGETARCH
RUN ln -s /opt/shareddb/bin/* /usr/local/bin/ \
    && { [ "$BUILDARCH" != "$TARGETARCH" ] || /tmp/record-classes "$ENGINE"; } && rm -rf /tmp/*

FROM scratch AS empty-mysql
ENV ENGINE_FAMILY=mysql \
    ENGINE_BINARY=/usr/sbin/mariadbd
EXPOSE 3307

# The PG variables let psql connect to the node.
FROM scratch AS empty-postgresql
ENV ENGINE_FAMILY=postgresql \
    ENGINE_BINARY=/usr/lib/postgresql/current/bin/postgres \
    PGHOST=127.0.0.1 \
    PGPORT=5433
EXPOSE 5433

# Copying the result into an empty image drops the files that earlier layers deleted.
FROM empty-${ENGINE}
COPY --from=complete / /
ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin \
    LANG=C.UTF-8 \
    MALLOC_ARENA_MAX=2 \
    DATA_DIR=/data \
    BIND_ADDRESS=0.0.0.0 \
    INIT_SQL_DIR=/docker-entrypoint-initdb.d
USER 7071:7071
# Commands such as "shareddb support-bundle" write to the working directory.
WORKDIR /data
VOLUME /data
EXPOSE 7071 8008
HEALTHCHECK --interval=5s --timeout=5s --start-period=5m --retries=6 CMD ["shareddb-healthcheck"]
ENTRYPOINT ["shareddb"]
CMD ["server"]
ARG VERSION=development
ARG REVISION=unknown
LABEL org.opencontainers.image.title="Shared DB" \
    org.opencontainers.image.description="An SQL database that Raft replicates across several machines" \
    org.opencontainers.image.version="${VERSION}" \
    org.opencontainers.image.revision="${REVISION}" \
    io.shareddb.image.sbom="/opt/shareddb/sbom.cdx.json" \
    io.shareddb.image.notice="/opt/shareddb/NOTICE"
