# logship reads this machine's logs and sends them to Sigyn. `logship check --config /etc/logship/logship.yaml` validates this file, and
# `systemctl reload logship` applies it. ${NAME} and ${NAME:-default} expand environment variables.

state_dir: /var/lib/logship        # read positions and disk buffers
service_names: programs            # each program is a service

server:
  listen: 127.0.0.1:9080           # /metrics and /ready

labels:                            # added to every line
  host: ${HOSTNAME:-unknown}

targets:
  - name: main
    url: http://127.0.0.1:3100
    override_file: target.yaml     # `sigyn init` writes the address and the token there

sources:
  - name: journal
    type: journal
    detect: true                   # timestamps, levels, stack traces and trace IDs
    labels: {job: journal}

  - name: files
    type: file
    paths: [/var/log/*.log, /var/log/*/*.log]
    # What rsyslog writes is in the journal, too.
    exclude: [/var/log/auth.log, /var/log/cron.log, /var/log/daemon.log, /var/log/kern.log, /var/log/mail.log, /var/log/user.log]
    detect: true
    labels: {job: files}
