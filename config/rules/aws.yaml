# Alerts on the AWS logs that logship ships. AWS delivers them late, so past windows are evaluated again when lines arrive.
groups:
  - name: load balancers
    interval: 1m
    max_lateness: 24h
    rules:
      - alert: LoadBalancerErrors
        expr: >-
          sum by (lb) (count_over_time({job="aws_alb"} | status=~"5.." [5m]))
            / sum by (lb) (count_over_time({job="aws_alb"} [5m])) > 0.05
        for: 5m
        labels: {severity: page}
        annotations:
          summary: '{{ humanizePercentage $value }} of the requests to {{ $labels.lb }} failed with 5xx'
      - alert: LoadBalancerWithoutTargets
        expr: sum by (lb) (count_over_time({job="aws_alb"} | status="503" | target_status="" [5m])) > 10
        labels: {severity: page}
        annotations:
          summary: '{{ $labels.lb }} has no healthy target: it returned 503 for {{ $value }} requests in 5 minutes'

  - name: load balancer series
    interval: 1m
    query_offset: 10m
    rules:
      - record: aws_alb:requests:rate5m
        expr: sum by (lb, status) (rate({job="aws_alb"} [5m]))

  - name: cloudfront
    interval: 1m
    max_lateness: 24h
    rules:
      - alert: CloudFrontErrors
        expr: >-
          sum by (distribution) (count_over_time({job="aws_cloudfront"} | status=~"5.." [15m]))
            / sum by (distribution) (count_over_time({job="aws_cloudfront"} [15m])) > 0.05
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: '{{ humanizePercentage $value }} of the requests to {{ $labels.distribution }} failed with 5xx'

  - name: aws delivery
    interval: 5m
    rules:
      # CloudFront is up to an hour late, and load balancers, CloudWatch, CloudTrail and flow logs less. S3 access logs take hours.
      # Log groups count together, since a function may run only once a day.
      - alert: LogsStopped
        expr: >-
          sum by (service_name) (count_over_time({job=~"aws_.+", job!~"aws_s3_access|aws_cloudwatch"} [6h] offset 90m)) > 100
            unless sum by (service_name) (count_over_time({job=~"aws_.+"} [90m]))
          or label_replace(
            sum(count_over_time({job="aws_cloudwatch"} [6h] offset 90m)) > 100 unless sum(count_over_time({job="aws_cloudwatch"} [90m])),
            "service_name", "aws_cloudwatch", "job", "")
        labels: {severity: warning}
        annotations:
          summary: 'The newest line of {{ $labels.service_name }} is more than 90 minutes old'
