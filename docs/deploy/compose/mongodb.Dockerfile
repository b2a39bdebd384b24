# Adds Shared DB to MongoDB's image. The result contains mongod, whose license is the SSPL, so the project never
# publishes it. Build the image "shareddb" first.
#
#   docker build -t shareddb:mongodb - < mongodb.Dockerfile
ARG OPERATOR_IMAGE=shareddb
ARG MONGO_IMAGE=mongo:8

FROM ${OPERATOR_IMAGE} AS operator

FROM ${MONGO_IMAGE}
COPY --from=operator /opt/shareddb /opt/shareddb
# The data directory is not /data, because MongoDB's image declares its own volumes there.
RUN ln -s /opt/shareddb/bin/* /usr/local/bin/ \
    && groupadd --gid 7071 shareddb \
    && useradd --no-log-init --uid 7071 --gid 7071 --home-dir /var/lib/shareddb shareddb \
    && install -d -o shareddb -g shareddb /var/lib/shareddb
ENV LANG=C.UTF-8 \
    MALLOC_ARENA_MAX=2 \
    HOME=/var/lib/shareddb \
    DATA_DIR=/var/lib/shareddb \
    BIND_ADDRESS=0.0.0.0 \
    ENGINE_FAMILY=mongodb
USER 7071:7071
WORKDIR /var/lib/shareddb
VOLUME /var/lib/shareddb
EXPOSE 7071 8008 27018
HEALTHCHECK --interval=5s --timeout=5s --start-period=5m --retries=6 CMD ["shareddb-healthcheck"]
ENTRYPOINT ["shareddb"]
CMD ["server"]
