# Alerts on the AWS logs that logship ships. docs/start/production.md explains them.
groups:
  - name: load balancers
    interval: 1m
    # AWS delivers some files hours late.
    max_lateness: 24h
    rules:
      - alert: LoadBalancerErrors
        search: '{job="aws_alb"} | outcomes'
        measure: failure_rate
        by: lb
        above: 5%
        window: 2m
        filter: count(is:failed OR is:abandoned) >= 5
        # Longer than the window, so that the failures of a deployment leave it in time.
        for: 3m
        keep_firing_for: 5m
        labels: {severity: page}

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
        search: '{job="aws_cloudfront"} | outcomes'
        measure: failure_rate
        by: distribution
        above: 5%
        window: 5m
        filter: count(is:failed OR is:abandoned) >= 10
        for: 10m
        keep_firing_for: 15m
        labels: {severity: warning}

  - name: aws delivery
    interval: 5m
    rules:
      # CloudFront is up to an hour late, and load balancers, CloudWatch, CloudTrail and flow logs less. S3 access logs take hours.
      - alert: LogsStopped
        search: '{job=~"aws_.+", job!="aws_s3_access"}'
        by: service
        below: 1
        window: 90m
        filter: count() offset 2h >= 30
        unusual: true
        labels: {severity: warning}
