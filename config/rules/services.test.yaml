rules: [services.yaml]
tests:
  - name: errors of one service among others
    lines:
      - {stream: '{service_name="shop"}', metadata: {detected_level: error}, values: {1m..21m/4s: cannot pay}}
      - {stream: '{service_name="mail"}', metadata: {detected_level: info}, values: {1m..21m/1s: sent}}
    alerts:
      - {at: 4m, alert: ServiceErrors, firing: [], pending: []}
      - {at: 15m, alert: ServiceErrors, firing: []}
      - at: 21m
        alert: ServiceErrors
        firing: [{labels: {service_name: shop, severity: warning}, annotations: {summary: shop had 75 errors in 5 minutes}}]
    series:
      - {at: 8m, record: 'service:errors:rate5m', values: [{labels: {service_name: shop}, value: 0.25}]}

  - name: stack traces without a level, and the level crit
    lines:
      - {stream: '{service_name="shop"}', values: {1m..21m/4s: "Traceback (most recent call last):\nKeyError: 7"}}
      - {stream: '{service_name="disks", level="crit"}', values: {1m..21m/4s: the array is degraded}}
      - {stream: '{service_name="mail"}', values: {1m..21m/4s: 'level=info msg="retry after connection refused"'}}
    alerts:
      - at: 21m
        alert: ServiceErrors
        firing: [{labels: {service_name: shop, severity: warning}}, {labels: {service_name: disks, severity: warning}}]

  - name: a service goes quiet, and comes back; a job just ends
    lines:
      - {stream: '{service_name="shop"}', values: {0s..4h30m/20s: alive, 4h50m: alive}}
      - {stream: '{service_name="aws_alb", job="aws_alb"}', values: {0s..4h30m/20s: late}}
      - {stream: '{service_name="aws_cloudfront", job="aws_cloudfront"}', values: {0s..4h30m/20s: late}}
      - {stream: '{service_name="aws_cloudwatch", job="aws_cloudwatch"}', values: {0s..4h30m/20s: late}}
      - {stream: '{service_name="rare"}', values: {0s..4h30m/10m: alive}}
      - {stream: '{service_name="nightly"}', values: {4h..4h30m/5s: exported}}
    alerts:
      - {at: 4h39m, alert: LogsStopped, firing: []}
      - {at: 4h41m, alert: LogsStopped, firing: [{labels: {service_name: shop, severity: warning}}]}
      - {at: 4h51m, alert: LogsStopped, firing: []}

  - name: a certificate
    lines:
      - {stream: '{service_name="proxy"}', values: {2m: 'x509: certificate has expired or is not yet valid'}}
    alerts:
      - {at: 5m, alert: CertificateEnds, firing: [{labels: {service_name: proxy, severity: warning}}]}

  - name: an outage pages, from errors or from an access log, and then resolves
    lines:
      - {stream: '{service_name="shop"}', values: {0s..30m/1s: served}}
      - {stream: '{service_name="shop", level="error"}', values: {5m..8m/3s: 'OperationalError: too many clients'}}
      - {stream: '{service_name="proxy"}', values: {5m..8m/3s: '10.0.0.7 - - [01/Mar/2026:10:00:03 +0000] "GET /cart HTTP/1.1" 504 12'}}
      - {stream: '{service_name="api", level="info"}', values: {5m..8m/3s: '{"method":"GET","url":"/cart","statusCode":500}'}}
    alerts:
      - {at: 5m, alert: ServiceOutage, firing: []}
      - at: 6m
        alert: ServiceOutage
        firing:
          - {labels: {service_name: shop, severity: page}}
          - {labels: {service_name: proxy, severity: page}}
          - {labels: {service_name: api, severity: page}}
      - {at: 19m, alert: ServiceOutage, firing: []}

  - name: missing images, scanners and the occasional error of a busy service do not page
    lines:
      - stream: '{service_name="nginx", level="error"}'
        values:
          0s..1m/1s: '[error] 7#7: *1 open() "/srv/a.png" failed (2: No such file or directory), client: 10.0.0.7'
          2m..3m/1s: '[error] 7#7: *2 directory index of "/srv/" is forbidden, client: 10.0.0.7'
      - {stream: '{service_name="proxy"}', values: {0s..5m/1s: '10.0.0.7 - - [01/Mar/2026:10:00:03 +0000] "GET /panic HTTP/1.1" 404 500'}}
      - {stream: '{service_name="shop", level="error"}', values: {0s..5m/1s: "Invalid HTTP_HOST header: '10.0.0.1'"}}
      - {stream: '{service_name="ssh", level="error"}', values: {0s..5m/1s: 'error: kex_exchange_identification'}}
      - {stream: '{service_name="busy"}', values: {0s..5m/200ms: served}}
      - {stream: '{service_name="busy", level="error"}', values: {0s..5m/20s: card declined}}
    alerts:
      - {at: 5m, alert: ServiceOutage, firing: [], pending: []}
      - {at: 5m, alert: ServiceErrors, firing: [], pending: [{labels: {service_name: ssh, severity: warning}}]}
