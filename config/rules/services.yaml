# Alerts for any service. docs/start/production.md explains them.
# aws.yaml has the rules for AWS's own logs, which arrive late.
groups:
  - name: outages
    interval: 20s
    rules:
      # Requests or jobs fail, or callers give up on them.
      - alert: ServiceOutage
        search: is:outcome -is:probe service!~"aws_(alb|cloudfront|s3_access)"
        measure: failure_rate
        by: service
        above: 5%
        window: 2m
        unusual: true
        keep_firing_for: 5m
        labels: {severity: page}

      # A route or a job that used to work mostly fails, however small its share of the traffic.
      - alert: OperationFailing
        search: is:outcome operation=* service!~"aws_(alb|cloudfront|s3_access)"
        measure: failure_rate
        by: service, operation
        above: 50%
        window: 2m
        unusual: true
        keep_firing_for: 5m
        labels: {severity: page}

      # A service logs errors but ends no request or job: it never logs any, or it cannot start.
      - alert: ServiceOutage
        search: service=*
        measure: count(is:error)
        by: service
        above: 4
        window: 2m
        filter: count(is:outcome -is:probe) == 0
        unusual: true
        keep_firing_for: 5m
        labels: {severity: page}

      # The same for a service that is too quiet for that many errors.
      - alert: ErrorsInARow
        search: service=*
        measure: count(is:error) / count() as error_rate
        by: service
        above: 40%
        window: 2m
        filter: count(is:outcome) == 0 and count(is:error) <= 4
        unusual: true
        keep_firing_for: 5m
        labels: {severity: page}

  - name: services
    interval: 1m
    rules:
      - alert: ServiceSlow
        search: is:outcome operation_kind=request service!~"aws_(alb|cloudfront|s3_access)"
        measure: median(operation_seconds) as median_duration
        by: service, operation
        above: 1s
        window: 2m
        unusual: true
        keep_firing_for: 5m
        labels: {severity: warning}

      # The same for Rails and others whose lines name no route: a tenth of all requests is slow.
      - alert: ServiceSlow
        search: is:outcome operation_kind=request -operation=* service!~"aws_(alb|cloudfront|s3_access)"
        measure: p90(operation_seconds) as p90_duration
        by: service
        above: 1s
        window: 2m
        min_count: 50
        unusual: true
        keep_firing_for: 5m
        labels: {severity: warning}

      - alert: LogsStopped
        search: '{service_name=~".+", job!~"aws_.+"}'
        by: service
        below: 1
        window: 3m
        filter: count() offset 10m >= 1
        unusual: true
        keep_firing_for: 5m
        labels: {severity: warning}

      - record: service:errors:rate5m
        expr: sum by (service_name) (rate({service_name=~".+"} | errors [5m]))
