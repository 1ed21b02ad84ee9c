import LogModel

/// The entries that look like errors and say nothing about a service's health: those that any
/// visitor can cause, and a few that accompany a reload or another entry.
public enum HarmlessErrors {
    /// The exceptions that a framework answers with a 4xx, wherever they are logged.
    private static let exceptions = [
        // Rails and Django
        #"ActionController\W+RoutingError"#, "DisallowedHost",
        // Symfony and Laravel
        "(?:NotFound|MethodNotAllowed|BadRequest)HttpException", "TokenMismatchException",
        // Spring and Tomcat
        "No(?:Resource|Handler)FoundException", "HttpRequestMethodNotSupportedException",
        "HttpMediaTypeNot(?:Supported|Acceptable)Exception", "RequestRejectedException",
        "ClientAbortException",
        // Phoenix and Kestrel
        #"Phoenix\.(?:Router\.NoRoute|NotAcceptable)Error"#, #"Plug\.Parsers\.\w+Error"#,
        "InvalidCSRFTokenError", "BadHttpRequestException",
    ]

    /// Rails begins a line with these in a request. In a job they follow other text, and are errors.
    private static let railsExceptions = [
        "ActiveRecord::RecordNotFound", "AbstractController::ActionNotFound",
        "ActionController::(?:BadRequest|InvalidAuthenticityToken|InvalidCrossOriginRequest)",
        "ActionController::(?:ParameterMissing|UnknownFormat|UnknownHttpMethod|MethodNotAllowed)",
        "ActionDispatch::Http::(?:Parameters::ParseError|MimeNegotiation::InvalidType)",
        "ActionDispatch::RemoteIp::IpSpoofAttackError", #"Rack::(?:QueryParser|Multipart)::\w+"#,
    ]

    private static let messages = [
        // nginx
        #"" (?:failed \((?:2|20|36): |is not found \(2: |is forbidden).*, client: "#,
        "access forbidden by rule", "while SSL handshaking, ",
        "limiting (?:requests, |connections by)",
        "client intended to send too large", "Primary script unknown",
        #"" was not found in .*, client: "#, ": password mismatch, client: ",
        // Apache and HAProxy
        "File does not exist: /", "client denied by server", "AH(?:00126|01276|01264|10244): ",
        "' not found or unable to stat", #"/\S+: SSL handshake failure"#,
        // Go, Puma, Tomcat and Spring
        "TLS handshake error from ", "HTTP parse error, malformed request",
        "HostAuthorization[^ ]* Blocked host", "Error parsing HTTP request header",
        "Invalid character found in (?:method name|the request target|the HTTP protocol)",
        #"Resolved \[[\w.]+\.(?:HttpMessageNotReadable|MethodArgument\w+|MissingServlet\w+)Exception"#,
        // Django and gunicorn
        "Invalid HTTP_HOST", "Invalid request from ip=",
        #"(?:^|"|\] |(?:WARNING|django\.request)\W+)(?:Not Found|Forbidden \(.*\)): /"#,
        // Express and body-parser
        #"at (?:parse|createStrictSyntaxError) \(\S*body-parser"#, #"entity\.parse\.failed"#,
        "PayloadTooLargeError: ", "BadRequestError: request (?:aborted|size did not)",
        "UnsupportedMediaTypeError: unsupported ", "URIError: Failed to decode param",
        "ForbiddenError: invalid csrf token",
        // sshd
        "kex_(?:exchange_identification|protocol_error)", "maximum authentication attempts",
        #"\[preauth\]"#, "Failed (?:password|publickey|none|keyboard-interactive/pam) for ",
        "PAM: (?:Authentication failure|User not known)", "Protocol major versions differ",
        "Timeout before authentication", "beginning MaxStartups throttling", "banner exchange: ",
        "reverse mapping checking getaddrinfo ",
    ]

    private static let companions = [
        // gunicorn replaces a worker.
        #"Worker \(pid: ?\d+\) was sent SIG(?:TERM|HUP)!"#,
        // The exception is in the next entry, after Rails' header or Sidekiq's context.
        #"FATAL -- \S*:(?:\s|\[[^\]\s]*\])*$"#, #"WARN: \{"context":"Job raised exception""#,
        // Another of Sidekiq's threads has logged between an exception and its frames.
        #"^[^\n]* WARN: \S+:\d+:in [`'][^'\n]*'\n"#,
    ]

    /// An entry's own exception comes early. A later one may only be part of its trace.
    private static let bytesMax = 2048

    private static let pattern: Regex2? = {
        let inRequest =
            #"(?:^|\n|\\n|"|\] +|-- : +)(?:"# + railsExceptions.joined(separator: "|") + #") \("#
        let alternatives = exceptions + [inRequest] + messages + companions
        // The pattern outlives the request that first needs it, so it is not part of its budget.
        return Budget.$current.withValue(nil) { try? Regex2(alternatives.joined(separator: "|")) }
    }()

    /// - Parameter entry: a line, or the type of its exception.
    public static func contains(_ entry: UnsafeRawBufferPointer) -> Bool {
        // An error that was raised while such an exception was handled lists it as its cause.
        let own = entry[...].prefix(bytesMax).before("Causes:").before("Caused by")
        return pattern?.matches(own.buffer) == true
    }
}
