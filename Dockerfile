# Server, logq and agent in one image:  docker build -t sigyn --build-arg SIGYN_COMMIT=$(git rev-parse --short=7 HEAD) .
FROM swift:6.3.1-bookworm AS build
RUN apt-get update && apt-get install -y --no-install-recommends make
WORKDIR /source
COPY . .
ARG SIGYN_COMMIT
RUN packaging/pin-dependencies && make build && packaging/bundle .build/release /opt/sigyn sigyn logq logship
RUN packaging/licenses .build/release >/opt/sigyn/LICENSES.txt

FROM debian:12-slim
RUN apt-get update && apt-get install -y --no-install-recommends ca-certificates libsystemd0 && rm -rf /var/lib/apt/lists/*
COPY --from=build /opt/sigyn /opt/sigyn
COPY config/rules /usr/share/sigyn/rules
COPY docs /usr/share/doc/sigyn/docs
RUN ln -s /opt/sigyn/sigyn /opt/sigyn/logq /opt/sigyn/logship /usr/local/bin/ \
    && useradd --system --uid 310 --no-create-home sigyn && install -d -o sigyn /var/lib/sigyn /var/backups/sigyn
# IPv4 and IPv6. The server is therefore closed until `sigyn setup-link` has created an administrator.
ENV SIGYN_SERVER_LISTEN=[::]:3100 SIGYN_STORAGE_DIRECTORY=/var/lib/sigyn
VOLUME /var/lib/sigyn
# 4317 is OTLP over gRPC, with SIGYN_SERVER_OTLP_GRPC=true.
EXPOSE 3100 4317
USER sigyn
CMD ["sigyn", "serve"]
