rules: [services.yaml]
tests:
  - name: failed and abandoned requests page within 90 seconds, and then resolve
    lines:
      - stream: '{service_name="api"}'
        values:
          0s..5m/2s: &ok '10.0.0.7 - - [01/Mar/2026:10:00:03 +0000] "GET /cart HTTP/1.1" 200 12'
          5m1s..8m/2s: &failed '10.0.0.7 - - [01/Mar/2026:10:00:03 +0000] "GET /cart HTTP/1.1" 500 12'
          8m..15m/2s: *ok
      - stream: '{service_name="proxy"}'
        values:
          0s..5m/2s: *ok
          5m1s..8m/2s: '10.0.0.7 - - [01/Mar/2026:10:00:03 +0000] "GET /cart HTTP/1.1" 499 12'
          8m..15m/2s: *ok
    alerts:
      - {at: 5m40s, alert: ServiceOutage, firing: []}
      - at: 6m20s
        alert: ServiceOutage
        firing:
          - {labels: {service_name: api, severity: page}}
          - {labels: {service_name: proxy, severity: page}}
      - {at: 15m, alert: ServiceOutage, firing: []}

  - name: a quiet service pages after five failures in a row, although its health checks pass
    lines:
      - stream: '{service_name="shop"}'
        values:
          0s..70m/1m: *ok
          71m..80m/1m: *failed
          0s..80m/5s: '10.0.0.7 - - [01/Mar/2026:10:00:03 +0000] "GET /healthz HTTP/1.1" 200 12'
    alerts:
      - {at: 74m40s, alert: ServiceOutage, firing: []}
      - {at: 76m, alert: ServiceOutage, firing: [{labels: {service_name: shop, severity: page}}]}

  - name: a dead route pages although it has little traffic; one that never worked does not
    lines:
      - stream: '{service_name="shop"}'
        values:
          0s..35m/1s: *ok
          0s..30m/30s: '10.0.0.7 - - [01/Mar/2026:10:00:03 +0000] "POST /checkout HTTP/1.1" 201 12'
          30m30s..35m/30s: '10.0.0.7 - - [01/Mar/2026:10:00:03 +0000] "POST /checkout HTTP/1.1" 500 12'
          25m..35m/1m: '10.0.0.7 - - [01/Mar/2026:10:00:03 +0000] "GET /wp-login.php HTTP/1.1" 500 12'
    alerts:
      - {at: 35m, alert: ServiceOutage, firing: []}
      - at: 35m
        alert: OperationFailing
        firing: [{labels: {service_name: shop, operation: POST /checkout, severity: page}}]

  - name: a crash loop pages, and stays open after the last attempt; one start does not
    lines:
      - stream: '{service_name="shop"}'
        values: {0s..5m/2s: *ok, 5m..8m/10s: "shop.service: Failed with result 'exit-code'."}
      - {stream: '{service_name="database"}', values: {5m..5m3s/1s: 'LOG:  listening on port 5432'}}
    alerts:
      - {at: 30m, alert: ServiceOutage, firing: [{labels: {service_name: shop, severity: page}}]}

  - name: a service without outcomes is judged by its errors, however much else it logs
    lines:
      - stream: '{service_name="talkative"}'
        values: {0s..8m/250ms: working, 5m..8m/6s: 'ERROR cannot reach the database'}
      - stream: '{service_name="quiet"}'
        values: {0s..70m/1m: working, 71m..80m/1m: 'ERROR cannot reach the database'}
    alerts:
      - {at: 7m, alert: ServiceOutage, firing: [{labels: {service_name: talkative, severity: page}}]}
      - {at: 77m, alert: ErrorsInARow, firing: [{labels: {service_name: quiet, severity: page}}]}

  - name: missing images, scanners, a restart and chronic errors do not page
    lines:
      - stream: '{service_name="nginx", level="error"}'
        values: {0s..5m/2s: '[error] 7#7: *1 open() "/srv/a.png" failed (2: No such file or directory), client: 10.0.0.7'}
      - {stream: '{service_name="proxy"}', values: {0s..5m/2s: '10.0.0.7 - - [01/Mar/2026:10:00:03 +0000] "GET /panic HTTP/1.1" 404 12'}}
      - {stream: '{service_name="shop", level="error"}', values: {0s..5m/2s: "Invalid HTTP_HOST header: '10.0.0.1'"}}
      - {stream: '{service_name="ssh", level="error"}', values: {0s..5m/2s: 'error: kex_exchange_identification'}}
      - {stream: '{service_name="restarted", level="error"}', values: {2m..2m30s/1s: connection refused}}
      - {stream: '{service_name="deployed"}', values: {0s..2m/1s: *ok, 2m..2m35s/1s: *failed, 2m36s..5m/1s: *ok}}
      - {stream: '{service_name="busy"}', values: {0s..5m/1s: served}}
      - {stream: '{service_name="busy", level="error"}', values: {0s..5m/10s: card declined}}
    alerts:
      - {at: 5m, alert: ServiceOutage, firing: [], pending: []}
      - {at: 5m, alert: OperationFailing, firing: []}
      - {at: 5m, alert: ErrorsInARow, firing: []}

  - name: an hourly job that always fails is no outage from its third run on
    lines:
      - {stream: '{service_name="shop"}', values: {0s..3h/1m: served}}
      - {stream: '{service_name="sync", level="error"}', values: {0s..3m/5s: skipped, 1h..1h3m/5s: skipped, 2h..2h3m/5s: skipped}}
    alerts:
      - {at: 2h4m, alert: ServiceOutage, firing: []}

  - name: a route that has become far slower warns; one that was always slow does not
    lines:
      - stream: '{service_name="api"}'
        values:
          0s..10m/2s: '{"method":"GET","url":"/seats","status":200,"responseTime":30}'
          10m1s..15m/2s: '{"method":"GET","url":"/seats","status":200,"responseTime":8000}'
          0s..15m/3s: '{"method":"GET","url":"/report","status":200,"responseTime":9000}'
    alerts:
      - at: 13m
        alert: ServiceSlow
        firing: [{labels: {service_name: api, operation: GET /seats, severity: warning}}]

  - name: without routes, a service warns if a part of its requests has become far slower
    lines:
      - stream: '{service_name="rails"}'
        values:
          0s..15m/1s: Completed 200 OK in 30ms
          10m1s..15m/4s: Completed 200 OK in 8000ms
    alerts:
      - {at: 9m, alert: ServiceSlow, firing: []}
      - {at: 13m, alert: ServiceSlow, firing: [{labels: {service_name: rails, severity: warning}}]}

  - name: a service is dead until it comes back; a job just ends
    lines:
      - {stream: '{service_name="shop"}', values: {0s..4h/15s: alive, 5h: a stray line, 7h..8h/15s: alive}}
      - {stream: '{service_name="aws_alb", job="aws_alb"}', values: {0s..4h/20s: late}}
      - {stream: '{service_name="rare"}', values: {0s..4h/10m: alive}}
      - {stream: '{service_name="nightly"}', values: {2h..4h/20s: exported}}
    alerts:
      - {at: 4h2m, alert: LogsStopped, firing: []}
      - {at: 4h4m, alert: LogsStopped, firing: [{labels: {service_name: shop, severity: warning}}]}
      - {at: 7h, alert: LogsStopped, firing: [{labels: {service_name: shop, severity: warning}}]}
      - {at: 7h10m, alert: LogsStopped, firing: []}

  - name: the rate of errors
    lines:
      - {stream: '{service_name="shop", level="error"}', values: {1m..9m/4s: cannot pay}}
    series:
      - {at: 8m, record: 'service:errors:rate5m', values: [{labels: {service_name: shop}, value: 0.25}]}
