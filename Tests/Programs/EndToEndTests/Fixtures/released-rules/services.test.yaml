rules: [services.yaml]
tests:
  - name: an outage pages, from errors or from an access log, and then resolves
    lines:
      - {stream: '{service_name="shop"}', values: {0s..20m/2s: served}}
      - {stream: '{service_name="shop", level="crit"}', values: {5m..8m/4s: 'OperationalError: too many clients'}}
      - {stream: '{service_name="worker"}', values: {5m..8m/8s: "Traceback (most recent call last):\nKeyError: 7"}}
      - {stream: '{service_name="proxy"}', values: {5m..8m/3s: '10.0.0.7 - - [01/Mar/2026:10:00:03 +0000] "GET /cart HTTP/1.1" 504 12'}}
      - {stream: '{service_name="api", level="info"}', values: {5m..8m/3s: '{"method":"GET","url":"/cart","statusCode":500}'}}
    alerts:
      - {at: 5m, alert: ServiceOutage, firing: []}
      - at: 6m20s
        alert: ServiceOutage
        firing:
          - {labels: {service_name: shop, severity: page}}
          - {labels: {service_name: worker, severity: page}}
          - {labels: {service_name: proxy, severity: page}}
          - {labels: {service_name: api, severity: page}}
      - {at: 15m, alert: ServiceOutage, firing: []}

  - name: a crash loop pages, and stays open after the last attempt; one start does not
    lines:
      - stream: '{service_name="shop"}'
        values: {0s..5m/5s: served, 5m..8m/10s: "shop.service: Failed with result 'exit-code'."}
      - {stream: '{service_name="database"}', values: {5m..5m3s/1s: 'LOG:  listening on port 5432'}}
    alerts:
      - {at: 30m, alert: ServiceOutage, firing: [{labels: {service_name: shop, severity: page}}]}

  - name: missing images, scanners, a restart and chronic errors do not page
    lines:
      - stream: '{service_name="nginx", level="error"}'
        values: {0s..5m/2s: '[error] 7#7: *1 open() "/srv/a.png" failed (2: No such file or directory), client: 10.0.0.7'}
      - {stream: '{service_name="proxy"}', values: {0s..5m/2s: '10.0.0.7 - - [01/Mar/2026:10:00:03 +0000] "GET /panic HTTP/1.1" 404 500'}}
      - {stream: '{service_name="shop", level="error"}', values: {0s..5m/2s: "Invalid HTTP_HOST header: '10.0.0.1'"}}
      - {stream: '{service_name="ssh", level="error"}', values: {0s..5m/2s: 'error: kex_exchange_identification'}}
      - {stream: '{service_name="restarted", level="error"}', values: {2m..2m30s/1s: connection refused}}
      - {stream: '{service_name="busy"}', values: {0s..5m/1s: served}}
      - {stream: '{service_name="busy", level="error"}', values: {0s..5m/10s: card declined}}
    alerts:
      - {at: 5m, alert: ServiceOutage, firing: [], pending: []}

  - name: an hourly job that always fails is no outage from its third run on
    lines:
      - {stream: '{service_name="shop"}', values: {0s..3h/1m: served}}
      - {stream: '{service_name="sync", level="error"}', values: {0s..3m/5s: skipped, 1h..1h3m/5s: skipped, 2h..2h3m/5s: skipped}}
    alerts:
      - {at: 2h4m, alert: ServiceOutage, firing: []}

  - name: a service is dead until it comes back; a job just ends
    lines:
      - {stream: '{service_name="shop"}', values: {0s..4h/20s: alive, 5h: a stray line, 7h..8h/20s: alive}}
      - {stream: '{service_name="aws_alb", job="aws_alb"}', values: {0s..4h/20s: late}}
      - {stream: '{service_name="rare"}', values: {0s..4h/10m: alive}}
      - {stream: '{service_name="nightly"}', values: {2h..4h/20s: exported}}
    alerts:
      - {at: 4h9m, alert: LogsStopped, firing: []}
      - {at: 4h11m, alert: LogsStopped, firing: [{labels: {service_name: shop, severity: warning}}]}
      - {at: 7h, alert: LogsStopped, firing: [{labels: {service_name: shop, severity: warning}}]}
      - {at: 7h10m, alert: LogsStopped, firing: []}

  - name: the rate of errors
    lines:
      - {stream: '{service_name="shop", level="error"}', values: {1m..9m/4s: cannot pay}}
    series:
      - {at: 8m, record: 'service:errors:rate5m', values: [{labels: {service_name: shop}, value: 0.25}]}
