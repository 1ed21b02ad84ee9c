# Alerts for any service. docs/start/production.md explains them.
groups:
  - name: outages
    interval: 20s
    rules:
      - alert: ServiceOutage
        # Leaves out the errors that any visitor can cause. aws.yaml covers AWS's access logs.
        search: |
          {service_name=~".+", service_name!~"ssh|sshd.*", job!~"aws_(alb|cloudfront|s3_access)"}
            != `" failed (2: ` != `" failed (20: ` != `" failed (36: ` != `" is not found (2: ` != `" is forbidden`
            != "forbidden by rule" != "while SSL handshaking, " != "limiting requests, " != "Primary script unknown"
            != "File does not exist: " != "client denied by server" != "TLS handshake error from "
            != "Invalid HTTP_HOST" != "RoutingError" != "NotFoundHttpException" != "NoResourceFoundException"
            | detected_level != "debug"
        # Failed requests and errors, but neither warnings nor requests with another status.
        measure: count((is:5xx OR is:error) (status=5xx OR -level=warn) status!~"[234]..") / count() as error_rate
        by: service
        above: 5%
        window: 2m
        min_count: 5
        unusual: true
        keep_firing_for: 5m
        labels: {severity: page}

  - name: services
    interval: 1m
    rules:
      - alert: LogsStopped
        # AWS delivers its files late: aws.yaml has the rule for them.
        search: '{service_name=~".+", job!~"aws_.+"}'
        by: service
        below: 1
        window: 10m
        filter: count() offset 15m >= 10
        unusual: true
        keep_firing_for: 5m
        labels: {severity: warning}
      - record: service:errors:rate5m
        expr: sum by (service_name) (rate({service_name=~".+"} | errors [5m]))
