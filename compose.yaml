# Sigyn, Grafana, and the logs of all containers of this machine:  docker compose up
#
#   http://127.0.0.1:3100/   Sigyn's web UI. To get in:  docker compose exec sigyn sigyn setup-link
#   http://127.0.0.1:3000/   Grafana, with the data source and dashboards. The password of its user admin:
#                            docker compose exec grafana cat /run/sigyn/grafana-password

x-logging: &logging
  driver: local

services:
  # Generates the tokens and Grafana's password at the first start.
  secrets:
    image: sigyn
    pull_policy: never
    logging: *logging
    network_mode: none
    command: [sh, /create-secrets, /run/sigyn]
    user: root
    volumes:
      - ./config/containers/create-secrets:/create-secrets:ro
      - secrets:/run/sigyn

  sigyn:
    build: .
    image: sigyn
    depends_on:
      secrets: {condition: service_completed_successfully}
    restart: unless-stopped
    logging: *logging
    environment:
      SIGYN_AUTH_CREDENTIALS_FILE: /run/sigyn/credentials.yaml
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
      - secrets:/run/sigyn:ro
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
      # Grafana's image reads these files into the variables without __FILE.
      GF_SIGYN_TOKEN__FILE: /run/sigyn/grafana-token
      GF_SECURITY_ADMIN_PASSWORD__FILE: /run/sigyn/grafana-password
    ports: ["127.0.0.1:3000:3000"]
    volumes:
      - ./config/grafana/provisioning:/etc/grafana/provisioning:ro
      - ./dashboards:/var/lib/grafana/dashboards/sigyn:ro
      - secrets:/run/sigyn:ro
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
      - secrets:/run/sigyn:ro
      - logship:/var/lib/logship

volumes:
  secrets:
  sigyn:
  backups:
  grafana:
  logship:
