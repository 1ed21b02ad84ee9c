rules: [services.yaml]
tests:
  - name: errors of one service among others
    lines:
      - {stream: '{service_name="shop"}', metadata: {detected_level: error}, values: {1m..8m/4s: cannot pay}}
      - {stream: '{service_name="mail"}', metadata: {detected_level: info}, values: {1m..8m/1s: sent}}
    alerts:
      - {at: 4m, alert: ServiceErrors, firing: [], pending: []}
      - at: 8m
        alert: ServiceErrors
        firing: [{labels: {service_name: shop, severity: warning}, annotations: {summary: shop had 75 errors in 5 minutes}}]
    series:
      - {at: 8m, record: 'service:errors:rate5m', values: [{labels: {service_name: shop}, value: 0.25}]}

  - name: stack traces without a level, and the level crit
    lines:
      - {stream: '{service_name="shop"}', values: {1m..8m/4s: "Traceback (most recent call last):\nKeyError: 7"}}
      - {stream: '{service_name="disks", level="crit"}', values: {1m..8m/4s: the array is degraded}}
      - {stream: '{service_name="mail"}', values: {1m..8m/4s: 'level=info msg="retry after connection refused"'}}
    alerts:
      - at: 8m
        alert: ServiceErrors
        firing: [{labels: {service_name: shop, severity: warning}}, {labels: {service_name: disks, severity: warning}}]

  - name: a service goes quiet, and comes back
    lines:
      - {stream: '{service_name="shop"}', values: {0s..30m/10s: alive, 50m: alive}}
      - {stream: '{service_name="aws_alb", job="aws_alb"}', values: {0s..30m/10s: late}}
      - {stream: '{service_name="aws_cloudfront", job="aws_cloudfront"}', values: {0s..30m/10s: late}}
      - {stream: '{service_name="aws_cloudwatch", job="aws_cloudwatch"}', values: {0s..30m/10s: late}}
      - {stream: '{service_name="rare"}', values: {0s..30m/10m: alive}}
    alerts:
      - {at: 39m, alert: LogsStopped, firing: []}
      - {at: 41m, alert: LogsStopped, firing: [{labels: {service_name: shop, severity: warning}}]}
      - {at: 51m, alert: LogsStopped, firing: []}

  - name: a crash loop, and a certificate
    lines:
      - {stream: '{service_name="shop"}', values: {1m: Listening on 8080, 3m: Listening on 8080, 5m: Listening on 8080}}
      - {stream: '{service_name="proxy"}', values: {2m: 'x509: certificate has expired or is not yet valid'}}
    alerts:
      - {at: 4m, alert: ServiceRestarts, firing: []}
      - {at: 5m, alert: ServiceRestarts, firing: [{labels: {service_name: shop, severity: warning}}]}
      - {at: 5m, alert: CertificateEnds, firing: [{labels: {service_name: proxy, severity: warning}}]}
