# Alerts for any service, based on service_name, which the server adds to every line.
groups:
  - name: services
    interval: 1m
    rules:
      - alert: ServiceErrors
        expr: sum by (service_name) (count_over_time({service_name=~".+"} | errors [5m])) > 50
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.service_name }} had {{ $value }} errors in 5 minutes'
      # AWS delivers its logs late: aws.yaml has the rule for them.
      - alert: LogsStopped
        expr: >-
          sum by (service_name) (count_over_time({service_name=~".+", job!~"aws_.+"} [1h] offset 10m)) > 100
            unless sum by (service_name) (count_over_time({service_name=~".+"} [10m]))
        annotations:
          summary: '{{ $labels.service_name }} has sent nothing for 10 minutes, and {{ $value }} lines in the hour before'
        labels: {severity: warning}
      - alert: ServiceRestarts
        expr: sum by (service_name) (count_over_time({service_name=~".+"} |~ `(?i)\b(listening on|server started|started in [0-9.]+ ?m?s)\b` [15m])) >= 3
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.service_name }} has started {{ $value }} times in 15 minutes'
      - alert: CertificateEnds
        expr: sum by (service_name) (count_over_time({service_name=~".+"} |~ `(?i)certificate.{0,80}(expire[sd]?\b|expires in|not valid after)` [1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.service_name }} reports an expiring or expired certificate'
      - record: service:errors:rate5m
        expr: sum by (service_name) (rate({service_name=~".+"} | errors [5m]))
