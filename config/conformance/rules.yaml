# The equivalent of the server whose ruler was recorded. The checker is the Alertmanager and the receiver of remote write, on ports of its
# own that take the place of these two.
auth_enabled: true

limits:
  repair_entries: false
  join_lines: false
  keep_duplicate_entries: false
  discover_service_name: []
  discover_log_levels: false

ruler:
  alertmanager_url: ["http://127.0.0.1:9093"]
  external_url: "http://grafana.example:3000/sub"
  external_labels: ["site=lab"]
  evaluation_interval: 2s
  resend_delay: 3s
  remote_write_url: "http://127.0.0.1:9090/api/v1/write"
  batch_send_deadline: 1s
  wait_for_late_lines: false
