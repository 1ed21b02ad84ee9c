# Notifies of an error that its service has not logged in the past week. docs/how-to/errors.md explains each part.
# The filter before `fingerprint` decides which lines are errors. Keep its copies equal.
groups:
  - name: errors
    interval: 1m
    rules:
      - alert: NewError
        expr: |
          topk by (service_name) (10,
            # The errors of a whole hour, so that late lines count too.
            sum by (service_name, error_fingerprint, error_title) (count_over_time({service_name=~".+"}
              | detected_level!~"trace|debug|info" | search detected_level=~"error|critical|fatal" or `(Exception|Error)([:;)\s]|$)|Traceback|\bpanic|\berr(or)?(": ?|=)"[^"]|[Ff]ailed(:| [a-z])|refused|timed out|<(error|fatal)>`
              | fingerprint [1h]))

            # A service with n new errors in the past hour must log another one n / 10 times.
            unless on (service_name, error_fingerprint) (
              sum by (service_name, error_fingerprint) (count_over_time({service_name=~".+"}
                | detected_level!~"trace|debug|info" | search detected_level=~"error|critical|fatal" or `(Exception|Error)([:;)\s]|$)|Traceback|\bpanic|\berr(or)?(": ?|=)"[^"]|[Ff]ailed(:| [a-z])|refused|timed out|<(error|fatal)>`
                | fingerprint [1h]))
              < on (service_name) group_left () count by (service_name) (
                sum by (service_name, error_fingerprint) (count_over_time({service_name=~".+"}
                  | detected_level!~"trace|debug|info" | search detected_level=~"error|critical|fatal" or `(Exception|Error)([:;)\s]|$)|Traceback|\bpanic|\berr(or)?(": ?|=)"[^"]|[Ff]ailed(:| [a-z])|refused|timed out|<(error|fatal)>`
                  | fingerprint [1h] offset 2m))
                unless sum by (service_name, error_fingerprint) (count_over_time({service_name=~".+"}
                  | detected_level!~"trace|debug|info" | search detected_level=~"error|critical|fatal" or `(Exception|Error)([:;)\s]|$)|Traceback|\bpanic|\berr(or)?(": ?|=)"[^"]|[Ff]ailed(:| [a-z])|refused|timed out|<(error|fatal)>`
                  | fingerprint [7d] offset 62m))
              ) / 10)

            # Known errors.
            unless on (service_name, error_fingerprint) sum by (service_name, error_fingerprint) (count_over_time({service_name=~".+"}
              | detected_level!~"trace|debug|info" | search detected_level=~"error|critical|fatal" or `(Exception|Error)([:;)\s]|$)|Traceback|\bpanic|\berr(or)?(": ?|=)"[^"]|[Ff]ailed(:| [a-z])|refused|timed out|<(error|fatal)>`
              | fingerprint [7d] offset 1h))

            # On a service's first day, an error must have begun in the last 5 minutes, and be too frequent there to be chance.
            unless on (service_name, error_fingerprint) ((
              sum by (service_name, error_fingerprint) (count_over_time({service_name=~".+"}
                | detected_level!~"trace|debug|info" | search detected_level=~"error|critical|fatal" or `(Exception|Error)([:;)\s]|$)|Traceback|\bpanic|\berr(or)?(": ?|=)"[^"]|[Ff]ailed(:| [a-z])|refused|timed out|<(error|fatal)>`
                | fingerprint [55m] offset 5m))
              or (sum by (service_name) (count_over_time({service_name=~".+"} [5m]))
                  / sum by (service_name) (count_over_time({service_name=~".+"} [1d])))
                ^ on (service_name) group_right () sum by (service_name, error_fingerprint) (count_over_time({service_name=~".+"}
                  | detected_level!~"trace|debug|info" | search detected_level=~"error|critical|fatal" or `(Exception|Error)([:;)\s]|$)|Traceback|\bpanic|\berr(or)?(": ?|=)"[^"]|[Ff]ailed(:| [a-z])|refused|timed out|<(error|fatal)>`
                  | fingerprint [5m])) > 0.00001
              ) unless on (service_name) sum by (service_name) (count_over_time({service_name=~".+"} [6d] offset 22h))))
        keep_firing_for: 1h
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.service_name }} logs a new error: {{ $labels.error_title }}'
