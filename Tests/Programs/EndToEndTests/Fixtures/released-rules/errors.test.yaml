rules: [errors.yaml]
tests:
  - name: one occurrence of a new error is enough, and visitors cause none
    lines:
      - stream: '{service_name="shop"}'
        metadata: {detected_level: error}
        values:
          1s..70m/1m: order 1 failed
          66m2s: the disk is full
          66m3s: 'open() "/srv/a.jpg" failed (2: No such file or directory), client: 10.0.0.1'
          66m4s: 'directory index of "/srv/" is forbidden, client: 10.0.0.1'
          66m5s: Worker (pid:12) was sent SIGTERM!
    alerts:
      - {at: 65m, alert: NewError, firing: []}
      - at: 68m
        alert: NewError
        firing:
          - labels: {service_name: shop, severity: warning, error_fingerprint: 73483a9ba980823f, error_title: the disk is full}
            annotations: {summary: 'shop logs a new error: the disk is full'}
