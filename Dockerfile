# One image for all programs of Corral. Without a command it is a coordinator with the variables, directories and ports of the official
# ZooKeeper image: config/image/entrypoint.sh.
FROM node:26-bookworm AS build
WORKDIR /corral
COPY . .
# For `corral version`; the build context has no git history.
ARG CORRAL_COMMIT
# Node 25 and later need libatomic, which Debian's slim images lack.
RUN npm ci --no-audit --no-fund && npm run build && node config/image/collect.js /image/corral && \
    strip -o /image/node /usr/local/bin/node && cp -L /usr/lib/*/libatomic.so.1 /image/

FROM debian:bookworm-slim
ENV ZOO_CONF_DIR=/conf \
    ZOO_DATA_DIR=/data \
    ZOO_DATA_LOG_DIR=/datalog \
    ZOO_TICK_TIME=2000 \
    ZOO_INIT_LIMIT=5 \
    ZOO_SYNC_LIMIT=2 \
    ZOO_AUTOPURGE_PURGEINTERVAL=0 \
    ZOO_AUTOPURGE_SNAPRETAINCOUNT=3 \
    ZOO_MAX_CLIENT_CNXNS=60 \
    ZOO_STANDALONE_ENABLED=true \
    ZOO_ADMINSERVER_ENABLED=true
WORKDIR /corral
COPY --from=build /image/node /usr/local/bin/
COPY --from=build /image/libatomic.so.1 /usr/lib/
COPY --from=build /image/corral /corral
# The servers run once, so that the image has their compiled code.
RUN mkdir /conf /data /datalog && chown 1000:1000 /conf /data /datalog && \
    ln -s /corral/config/image/corral.sh /usr/local/bin/corral && config/image/compile.sh
VOLUME ["/data", "/datalog"]
EXPOSE 2181 2888 3888 8080 8180 8181 8182
# For the default command; docker-compose.yml says where the others are asked. The image has no curl.
HEALTHCHECK --interval=10s --timeout=5s --start-period=30s --retries=3 \
    CMD corral health "$(find "$ZOO_CONF_DIR/zoo.cfg" "$ZOO_DATA_DIR/zoo.cfg" -print -quit)"
# The entry point gives up root before it runs anything.
ENTRYPOINT ["/corral/config/image/entrypoint.sh"]
# With the variables of the official image, the ports have no authentication, so the server also needs CORRAL_INSECURE=true.
CMD ["serve"]
