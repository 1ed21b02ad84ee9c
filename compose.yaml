# Sigyn, Grafana, and the logs of all containers of this machine:  docker compose up
#
#   http://127.0.0.1:3100/   Sigyn's web UI
#   http://127.0.0.1:3000/   Grafana, with user and password admin; the data source and dashboards are installed

x-logging: &logging
  driver: local

services:
  sigyn:
    build: .
    image: sigyn
    restart: unless-stopped
    logging: *logging
    environment:
      SIGYN_RETENTION_PERIOD: 30d
      SIGYN_RETENTION_SIZE_MAX: 20GiB
      # Daily backups. To survive the loss of this disk, put the volume on another one, or name a bucket.
      SIGYN_BACKUP_LOCATION: /var/backups/sigyn
      # The recommended rules. To edit them in the web UI, remove this line and add them there.
      SIGYN_RULER_DIRECTORY: /usr/share/sigyn/rules
      # Containers reach it at sigyn:4317. For this machine's programs, add "127.0.0.1:4317:4317" to the ports.
      SIGYN_SERVER_OTLP_GRPC: "true"
    ports: ["127.0.0.1:3100:3100"]
    volumes:
      - sigyn:/var/lib/sigyn
      - backups:/var/backups/sigyn
    stop_grace_period: 20s

  grafana:
    image: grafana/grafana:11.6.0
    restart: unless-stopped
    logging: *logging
    depends_on: [sigyn]
    environment:
      SIGYN_URL: http://sigyn:3100
    ports: ["127.0.0.1:3000:3000"]
    volumes:
      - ./config/grafana/provisioning:/etc/grafana/provisioning:ro
      - ./dashboards:/var/lib/grafana/dashboards/sigyn:ro
      - grafana:/var/lib/grafana

  logship:
    image: sigyn
    # The service above builds it.
    pull_policy: never
    restart: unless-stopped
    logging: *logging
    depends_on: [sigyn]
    command: [logship, run, --config, /etc/logship/logship.yaml]
    # For Docker's socket, which gives full control of the machine.
    user: root
    volumes:
      - ./config/containers/logship.yaml:/etc/logship/logship.yaml:ro
      - /var/run/docker.sock:/var/run/docker.sock
      - logship:/var/lib/logship

volumes:
  sigyn:
  backups:
  grafana:
  logship:
