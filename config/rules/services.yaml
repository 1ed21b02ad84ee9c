# Alerts for any service, based on service_name, which the server adds to every line.
groups:
  - name: services
    interval: 1m
    rules:
      # Only for errors that last: NewError and ServiceOutage report their beginning.
      # Errors that any visitor can cause, such as missing files, do not count.
      - alert: ServiceErrors
        expr: |
          sum by (service_name) (count_over_time({service_name=~".+"}
              !~ `" (failed|is not found) \((2|20|36): |" is forbidden|forbidden by rule|SSL_do_handshake.*while SSL handshaking, `
              !~ `File does not exist: |client denied by server|Primary script unknown|Invalid HTTP_HOST|RoutingError|NotFoundHttpException`
              !~ `HTTP/[0-9.]+" [1-4][0-9][0-9] `
              | errors [5m])) > 50
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.service_name }} had {{ $value }} errors in 5 minutes'
      # A service that was not running three hours ago is a job, which may end.
      # AWS delivers its logs late: aws.yaml has the rule for them.
      - alert: LogsStopped
        expr: >-
          sum by (service_name) (count_over_time({service_name=~".+", job!~"aws_.+"} [1h] offset 10m)) > 100
            and sum by (service_name) (count_over_time({service_name=~".+"} [1h] offset 3h))
            unless sum by (service_name) (count_over_time({service_name=~".+"} [10m]))
        annotations:
          summary: '{{ $labels.service_name }} has sent nothing for 10 minutes, and {{ $value }} lines in the hour before'
        labels: {severity: warning}
      - alert: CertificateEnds
        expr: sum by (service_name) (count_over_time({service_name=~".+"} |~ `(?i)certificate.{0,80}(expire[sd]?\b|expires in|not valid after)` [1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.service_name }} reports an expiring or expired certificate'
      - record: service:errors:rate5m
        expr: sum by (service_name) (rate({service_name=~".+"} | errors [5m]))
  - name: outages
    interval: 30s
    rules:
      # At least 10 errors or 5xx responses, which are over 2% of a service's lines.
      # Errors that any visitor can cause, such as missing files, do not count. aws.yaml covers AWS's access logs.
      - alert: ServiceOutage
        expr: |
          sum by (service_name) (count_over_time({service_name=~".+", service_name!~"sshd?", job!~"aws_(alb|cloudfront)"}
              !~ `" (failed|is not found) \((2|20|36): |" is forbidden|forbidden by rule|SSL_do_handshake.*while SSL handshaking, `
              !~ `File does not exist: |client denied by server|Primary script unknown|Invalid HTTP_HOST|RoutingError|NotFoundHttpException`
              !~ `HTTP/[0-9.]+" [1-4][0-9][0-9] `
              | errors [5m]))
            >= 10 > 0.02 * sum by (service_name) (count_over_time({service_name=~".+"} [5m]))
          or
          sum by (service_name) (count_over_time({service_name=~".+", job!~"aws_(alb|cloudfront)"}
              |~ `\b50[0234]\b` | autoparse | status=~"50[0234]" [5m]))
            >= 10 > 0.02 * sum by (service_name) (count_over_time({service_name=~".+"} [5m]))
        keep_firing_for: 5m
        labels: {severity: page}
        annotations:
          summary: '{{ $labels.service_name }} is failing: {{ $value }} errors or failed requests in 5 minutes'
