# Notifies of an error that no stored line of its service has, or that comes back after it was resolved. See docs/how-to/errors.md.
groups:
  - name: errors
    interval: 1m
    rules:
      - alert: NewError
        # A whole hour, so that late lines count too.
        expr: |
          new_errors({service_name=~".+"} [1h])
        keep_firing_for: 1h
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.service_name }} logs {{ if $labels.error_resolved }}a resolved error again{{ else }}a new error{{ end }}: {{ $labels.error_title }}'
