# Notifies once of an error that is new, surges, or comes back after it was resolved. See docs/how-to/errors.md.
groups:
  - name: errors
    interval: 1m
    rules:
      - alert: NewError
        # The filters leave out what any visitor can cause, such as a missing file, and gunicorn's reloads.
        expr: |
          new_errors({service_name=~".+"}
            | error_title !~ `(open <_> failed|is not found) <_> (No such file or directory|Not a directory|File name too long) client: .*`
            | error_title !~ `(directory index of <_> is forbidden|access forbidden by rule|SSL_do_handshake .* SSL handshaking) client: .*`
            | error_title !~ `.*(client <_> (File does not exist|client denied by server)|Primary script unknown).*`
            | error_title !~ `.*(Invalid HTTP_HOST|DisallowedHost|ActionController\W+RoutingError|NotFoundHttpException).*`
            | error_title !~ `.*(kex_exchange_identification|kex_protocol_error|maximum authentication attempts|TLS handshake error).*`
            | error_title !~ `HTTP 40[0-5]|Not Found: <_>`
            | error_title !~ `Worker <_> was sent SIG(TERM|HUP)!`
            [1h])
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.service_name }} logs
            {{ if $labels.error_resolved }}a resolved error again{{ else if $labels.error_surging }}an error far more often
            {{- else }}a new error{{ end }}: {{ $labels.error_title }}
