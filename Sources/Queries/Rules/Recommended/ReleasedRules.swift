/// The recommended rules as 0.7.0 has installed them, by which an upgrade tells them from edits.
public enum ReleasedRules {
    /// The rule files by their namespaces.
    public static let files = ["services": services, "errors": errors]

    private static let services = #"""
        groups:
          - name: outages
            interval: 20s
            rules:
              - alert: ServiceOutage
                search: |
                  {service_name=~".+", service_name!~"ssh|sshd.*", job!~"aws_(alb|cloudfront|\#
        s3_access)"}
                    != `" failed (2: ` != `" failed (20: ` != `" failed (36: ` != `" is not \#
        found (2: ` != `" is forbidden`
                    != "forbidden by rule" != "while SSL handshaking, " != "limiting requests, \#
        " != "Primary script unknown"
                    != "File does not exist: " != "client denied by server" != "TLS handshake \#
        error from "
                    != "Invalid HTTP_HOST" != "RoutingError" != "NotFoundHttpException" != \#
        "NoResourceFoundException"
                    | detected_level != "debug"
                measure: count((is:5xx OR is:error) (status=5xx OR -level=warn) \#
        status!~"[234]..") / count() as error_rate
                by: service
                above: 5%
                window: 2m
                min_count: 5
                unusual: true
                keep_firing_for: 5m
                labels: {severity: page}
          - name: services
            interval: 1m
            rules:
              - alert: LogsStopped
                search: '{service_name=~".+", job!~"aws_.+"}'
                by: service
                below: 1
                window: 10m
                filter: count() offset 15m >= 10
                unusual: true
                keep_firing_for: 5m
                labels: {severity: warning}
              - record: service:errors:rate5m
                expr: sum by (service_name) (rate({service_name=~".+"} | errors [5m]))

        """#

    private static let errors = #"""
        groups:
          - name: errors
            interval: 1m
            rules:
              - alert: NewError
                expr: |
                  new_errors({service_name=~".+"}
                    | error_title !~ `(open <_> failed|is not found) <_> (No such file or \#
        directory|Not a directory|File name too long) client: .*`
                    | error_title !~ `(directory index of <_> is forbidden|access forbidden by \#
        rule|SSL_do_handshake .* SSL handshaking) client: .*`
                    | error_title !~ `.*(client <_> (File does not exist|client denied by \#
        server)|Primary script unknown).*`
                    | error_title !~ `.*(Invalid HTTP_HOST|DisallowedHost|\#
        ActionController\W+RoutingError|NotFoundHttpException).*`
                    | error_title !~ `.*(kex_exchange_identification|kex_protocol_error|maximum \#
        authentication attempts|TLS handshake error).*`
                    | error_title !~ `HTTP 40[0-5]|Not Found: <_>`
                    | error_title !~ `Worker <_> was sent SIG(TERM|HUP)!`
                    [1h])
                labels: {severity: warning}
                annotations:
                  summary: >-
                    {{ $labels.service_name }} logs
                    {{ if $labels.error_resolved }}a resolved error again{{ else if \#
        $labels.error_surging }}an error far more often
                    {{- else }}a new error{{ end }}: {{ $labels.error_title }}

        """#
}
