# An example logship configuration. `logship check --config FILE` validates it; docs/how-to/shipping.md has recipes.
# ${NAME} and ${NAME:-default} expand environment variables.

state_dir: /var/lib/logship        # read positions and disk buffers
service_names: programs            # each program is a service
line_bytes_max: 256KiB             # longer lines are truncated, and get the metadata truncated="true"
shutdown_timeout: 30s              # for delivering pending batches after SIGTERM

server:
  listen: 127.0.0.1:9080           # /metrics and /ready; omit to disable them

batch:
  bytes: 1MiB                      # before compression
  age: 1s

labels:                            # added to every line
  host: ${HOSTNAME:-unknown}

targets:                           # every line goes to all of them
  - name: main
    url: http://127.0.0.1:3100     # the default path is /loki/api/v1/push
    # tenant: acme
    # basic_auth: {username: ship, password_file: /etc/logship/password}
    # bearer_token_file: /etc/logship/token
    # headers: {X-Custom: value}
    # tls: {ca_file: ca.pem, cert_file: client.pem, key_file: client.key}
    timeout: 30s
    backoff: {min: 500ms, max: 30s}
    memory: 8MiB                   # for batches that wait; when it is full, sources pause
    buffer: {bytes: 1GiB}          # on disk, for batches that the target does not accept in time

sources:
  - name: apps
    type: file
    paths: [/var/log/*.log, /var/log/apps/**/*.log]
    exclude: [/var/log/lastlog]
    format: raw                    # raw, cri, docker, elb, cloudfront, cloudfront_realtime, auto
    detect: true                   # before the stages, so that they see `detected_level`
    start_at: beginning            # or end; for files that exist on the first start
    labels: {job: apps}
    stages:
      - replace: {expression: 'password=(\S+)', replace: '***'}
      - drop: {source: detected_level, value: debug, drop_counter_reason: debug}

  - name: network
    type: syslog
    udp: 127.0.0.1:1514
    tcp: 127.0.0.1:1514
    # tls: {cert_file: syslog.pem, key_file: syslog.key}   # for tcp
    labels: {job: syslog}
