# Notifies once of an error that is new, surges, or comes back after it was resolved. See docs/how-to/errors.md.
groups:
  - name: errors
    interval: 1m
    rules:
      - alert: NewError
        expr: new_errors({service_name=~".+"} [1h])
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.service_name }} logs
            {{ if $labels.error_resolved }}a resolved error again{{ else if $labels.error_surging }}an error far more often
            {{- else }}a new error{{ end }}: {{ $labels.error_title }}
