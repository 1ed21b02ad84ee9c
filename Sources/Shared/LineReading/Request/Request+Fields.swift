import LogModel

/// Access logs in JSON or in pairs, as nginx, Caddy, Traefik, pino, Fluent Bit and API Gateway
/// write them.
extension Request {
    public enum Role: Sendable {
        case method, target, requestLine, status
        /// A status only beside a method.
        case code
        case forwarded
    }

    /// See also ``keyWords``.
    private static let spellings: [(role: Role, keys: String)] = [
        (
            .method,
            "method request_method http_method httpMethod cs-method RequestMethod requestMethod"
        ),
        (
            .target,
            "path uri url request_uri request_path resourcePath cs-uri-stem RequestPath requestUrl"
        ),
        (.requestLine, "request"),
        (
            .status,
            "status status_code statusCode StatusCode response_code sc-status DownstreamStatus"
        ),
        (.code, "code"),
        (
            .forwarded,
            "x_forwarded_for http_x_forwarded_for x-forwarded-for X-Forwarded-For request_X-Forwarded-For fwd"
        ),
    ]

    /// By the length of the key.
    private static let keys: [[(name: [UInt8], role: Role)]] = (0...23).map { length in
        spellings.flatMap { role, keys in
            keys.utf8.split(separator: 0x20).filter { $0.count == length }.map { (Array($0), role) }
        }
    }

    /// Fields without one of them are no request.
    static var statusKeys: [[UInt8]] {
        let lists = spellings.filter { $0.role == .status || $0.role == .code }
        return lists.flatMap { $0.keys.utf8.split(separator: 0x20).map { Array($0) } }
    }

    public static func role(ofKey key: LineText) -> Role? {
        guard key.count < keys.count else { return nil }
        return keys[key.count].first {
            $0.name[0] == key.first && Bytes.equal(key.buffer, $0.name)
        }?.role
    }

    /// The keys alone decide whether there is one. Of several fields with one role, the first valid
    /// one counts, or else the first.
    public init?(fieldsOf structure: LineStructure) {
        let line = structure.line
        guard Self.mayHaveKeys(line) else { return nil }
        var method = Candidate()
        var target = Candidate()
        var status = Candidate()
        var code = Candidate()
        var forwarded = Candidate()
        structure.forEachField { field in
            let value = line[field.value]
            switch Self.role(ofKey: line[field.key]) {
            case .method?: method.consider(field, isValid: Self.isMethod(value))
            case .target?: target.consider(field, isValid: Self.isTarget(value))
            case .status?:
                status.consider(field, isValid: LogLevel.status(ofField: value.buffer) != nil)
            case .code?:
                code.consider(field, isValid: LogLevel.status(ofField: value.buffer) != nil)
            case .forwarded?: forwarded.consider(field, isValid: true)
            case .requestLine?:
                let parts = Self.split(requestLine: value)
                let none = field.value.prefix(0)
                method.consider(
                    LineStructure.Field(key: field.key, value: parts?.method ?? none),
                    isValid: parts != nil)
                target.consider(
                    LineStructure.Field(key: field.key, value: parts?.target ?? none),
                    isValid: parts != nil)
            case nil: break
            }
        }
        let fallback: LineStructure.Field? = method.field == nil ? nil : code.field
        guard let path = target.field, let response = status.field ?? fallback else { return nil }
        self.init(.fields, status: response.value)
        self.method = method.field?.value
        self.target = path.value
        self.forwarded = forwarded.field?.value
        keyStarts = (
            method.field?.key.lowerBound ?? 0, path.key.lowerBound, response.key.lowerBound
        )
    }

    private struct Candidate {
        var field: LineStructure.Field?
        private var isValid = false

        mutating func consider(_ other: LineStructure.Field, isValid: Bool) {
            guard field == nil || isValid && !self.isValid else { return }
            field = other
            self.isValid = isValid
        }
    }
}
