# Notifies of an error that its service has not logged in the past week. docs/how-to/errors.md explains each part.
# The filter before `fingerprint` decides which lines are errors. Keep its copies equal.
groups:
  - name: errors
    interval: 1m
    rules:
      - alert: NewError
        expr: |
          topk by (service_name) (10,
            sum by (service_name, error_fingerprint, error_title) (count_over_time({service_name=~".+"}
              | detected_level!~"trace|debug|info" | search detected_level=~"error|critical|fatal" or `(Exception|Error)([:;)\s]|$)|Traceback|\bpanic|\berr(or)?(": ?|=)"[^"]`
              | fingerprint [5m]))

            # Known errors.
            unless on (service_name, error_fingerprint) sum by (service_name, error_fingerprint) (count_over_time({service_name=~".+"}
              | detected_level!~"trace|debug|info" | search detected_level=~"error|critical|fatal" or `(Exception|Error)([:;)\s]|$)|Traceback|\bpanic|\berr(or)?(": ?|=)"[^"]`
              | fingerprint [7d] offset 5m))

            # A service with n new errors in the past hour must log another one n / 10 times.
            unless on (service_name, error_fingerprint) (
              sum by (service_name, error_fingerprint) (count_over_time({service_name=~".+"}
                | detected_level!~"trace|debug|info" | search detected_level=~"error|critical|fatal" or `(Exception|Error)([:;)\s]|$)|Traceback|\bpanic|\berr(or)?(": ?|=)"[^"]`
                | fingerprint [5m]))
              < on (service_name) group_left () count by (service_name) (
                sum by (service_name, error_fingerprint) (count_over_time({service_name=~".+"}
                  | detected_level!~"trace|debug|info" | search detected_level=~"error|critical|fatal" or `(Exception|Error)([:;)\s]|$)|Traceback|\bpanic|\berr(or)?(": ?|=)"[^"]`
                  | fingerprint [1h] offset 2m))
                unless sum by (service_name, error_fingerprint) (count_over_time({service_name=~".+"}
                  | detected_level!~"trace|debug|info" | search detected_level=~"error|critical|fatal" or `(Exception|Error)([:;)\s]|$)|Traceback|\bpanic|\berr(or)?(": ?|=)"[^"]`
                  | fingerprint [7d] offset 62m))
              ) / 10)

            # On its first day, a service must log it 5 times.
            unless on (service_name, error_fingerprint) (
              sum by (service_name, error_fingerprint) (count_over_time({service_name=~".+"}
                | detected_level!~"trace|debug|info" | search detected_level=~"error|critical|fatal" or `(Exception|Error)([:;)\s]|$)|Traceback|\bpanic|\berr(or)?(": ?|=)"[^"]`
                | fingerprint [5m])) < 5
              unless on (service_name) sum by (service_name) (count_over_time({service_name=~".+"} [6d] offset 1d)))

            # In its first 15 minutes, all errors count as known.
            and on (service_name) sum by (service_name) (count_over_time({service_name=~".+"} [7d] offset 15m)))
        keep_firing_for: 1h
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.service_name }} logs a new error: {{ $labels.error_title }}'
