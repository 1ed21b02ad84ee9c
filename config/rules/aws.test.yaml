rules: [aws.yaml]
tests:
  - name: one request in four fails for ten minutes
    lines:
      - stream: '{job="aws_alb", lb="app/shop"}'
        metadata: {method: GET, path: /, status: "200"}
        values: {0s..20m/5s: GET /}
      - stream: '{job="aws_alb", lb="app/shop"}'
        metadata: {method: GET, path: /, status: "502", target_status: "502"}
        values: {5m..15m/15s: GET /pay}
    alerts:
      - {at: 4m, alert: LoadBalancerErrors, firing: [], pending: []}
      - at: 15m
        alert: LoadBalancerErrors
        firing: [{labels: {lb: app/shop, severity: page}}]
      - {at: 25m, alert: LoadBalancerErrors, firing: []}
    series:
      - {at: 12m, record: 'aws_alb:requests:rate5m', values: [{labels: {lb: app/shop, status: "200"}}]}

  - name: neither two failed requests at night nor a deployment pages
    lines:
      - {stream: '{job="aws_alb", lb="quiet"}', metadata: {method: GET, path: /, status: "502"}, values: {1m: GET /, 5m: GET /}}
      - {stream: '{job="aws_alb", lb="deployed"}', metadata: {method: GET, path: /, status: "503"}, values: {1m30s..2m20s/1s: GET /}}
    alerts:
      - {at: 8m, alert: LoadBalancerErrors, firing: []}

  - name: an origin that is down
    lines:
      - stream: '{job="aws_cloudfront", distribution="E1"}'
        metadata: {method: GET, path: /, status: "504"}
        values: {0s..1h/20s: GET /}
    alerts:
      - {at: 5m, alert: CloudFrontErrors, firing: [], pending: [{labels: {distribution: E1, severity: warning}}]}
      - {at: 16m, alert: CloudFrontErrors, firing: [{labels: {distribution: E1, severity: warning}}]}

  - name: late logs and a function that pauses have not stopped; logs that stay away have
    lines:
      - {stream: '{job="aws_cloudfront", service_name="aws_cloudfront"}', values: {0s..6h/1m: GET /}}
      - {stream: '{job="aws_s3_access", service_name="aws_s3_access"}', values: {0s..6h/1m: GET /}}
      - {stream: '{job="aws_cloudwatch", service_name="nightly"}', values: {5h..6h/30s: working}}
    alerts:
      - {at: 7h15m, alert: LogsStopped, firing: [], pending: []}
      - {at: 7h35m, alert: LogsStopped, firing: [{labels: {service_name: aws_cloudfront, severity: warning}}]}
      - {at: 20h, alert: LogsStopped, firing: [{labels: {service_name: aws_cloudfront, severity: warning}}]}
