rules: [errors.yaml]
tests:
  - name: a young service's errors are learned, and a new one must repeat
    lines:
      - stream: '{service_name="shop"}'
        metadata: {detected_level: info}
        values: {0s..8m/5s: paid}
      - stream: '{service_name="shop"}'
        metadata: {detected_level: error}
        values: {1s..8m/10s: order 1 failed, 6m1s..6m5s/2s: the cache is cold, 6m2s..7m50s/2s: the disk is full}
    alerts:
      - {at: 1m, alert: NewError, firing: []}
      - {at: 6m, alert: NewError, firing: []}
      - at: 8m
        alert: NewError
        firing:
          - labels: {service_name: shop, severity: warning, error_fingerprint: 73483a9ba980823f, error_title: the disk is full}
            annotations: {summary: 'shop logs a new error: the disk is full'}
