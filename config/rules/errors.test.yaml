rules: [errors.yaml]
tests:
  - name: a young service's errors are learned, and a new one must repeat
    lines:
      - stream: '{service_name="shop"}'
        metadata: {detected_level: error}
        values: {1s..50s/10s: order 1 failed, 16m1s: the cache is cold, 17m1s..17m50s/10s: the disk is full}
    alerts:
      - {at: 1m, alert: NewError, firing: []}
      - {at: 17m, alert: NewError, firing: []}
      - at: 18m
        alert: NewError
        firing:
          - labels: {service_name: shop, severity: warning, error_fingerprint: 73483a9ba980823f, error_title: the disk is full}
            annotations: {summary: 'shop logs a new error: the disk is full'}
