rules: [aws.yaml]
tests:
  - name: one request in four fails for ten minutes
    lines:
      - stream: '{job="aws_alb", lb="app/shop"}'
        metadata: {status: "200"}
        values: {0s..20m/10s: GET /}
      - stream: '{job="aws_alb", lb="app/shop"}'
        metadata: {status: "502", target_status: "502"}
        values: {5m..15m/30s: GET /pay}
    alerts:
      - {at: 4m, alert: LoadBalancerErrors, firing: [], pending: []}
      - at: 15m
        alert: LoadBalancerErrors
        firing: [{labels: {lb: app/shop, severity: page}, annotations: {summary: '25% of the requests to app/shop failed with 5xx'}}]
      - {at: 15m, alert: LoadBalancerWithoutTargets, firing: []}
      - {at: 25m, alert: LoadBalancerErrors, firing: []}
    series:
      - {at: 12m, record: 'aws_alb:requests:rate5m', values: [{labels: {lb: app/shop, status: "200"}}]}

  - name: no healthy target
    lines:
      - stream: '{job="aws_alb", lb="app/shop"}'
        metadata: {status: "503"}
        values: {0s..2m/5s: GET /}
    alerts:
      - {at: 2m, alert: LoadBalancerWithoutTargets, firing: [{labels: {lb: app/shop, severity: page}}]}

  - name: an origin that is down
    lines:
      - stream: '{job="aws_cloudfront", distribution="E1"}'
        metadata: {status: "504"}
        values: {0s..1h/30s: GET /}
    alerts:
      - {at: 5m, alert: CloudFrontErrors, firing: [], pending: [{labels: {distribution: E1, severity: warning}}]}
      - {at: 15m, alert: CloudFrontErrors, firing: [{labels: {distribution: E1, severity: warning}}]}

  - name: a function that pauses has not stopped, unless all log groups have
    lines:
      - {stream: '{job="aws_cloudwatch", service_name="nightly"}', values: {0s..1h/30s: working}}
      - {stream: '{job="aws_cloudwatch", service_name="pay"}', values: {2h: paid}}
    alerts:
      - {at: 2h35m, alert: LogsStopped, firing: []}
      - {at: 3h35m, alert: LogsStopped, firing: [{labels: {service_name: aws_cloudwatch, severity: warning}}]}

  - name: logs that are an hour late have not stopped, and those that stay away have
    lines:
      - {stream: '{job="aws_cloudfront", service_name="aws_cloudfront"}', values: {0s..1h/30s: GET /}}
      - {stream: '{job="aws_s3_access", service_name="aws_s3_access"}', values: {0s..1h/30s: GET /}}
    alerts:
      - {at: 2h15m, alert: LogsStopped, firing: [], pending: []}
      - {at: 2h35m, alert: LogsStopped, firing: [{labels: {service_name: aws_cloudfront, severity: warning}}]}
