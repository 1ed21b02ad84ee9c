import LogModel

/// What an entry says about a request or a job. Of several values of one kind, the first valid one
/// counts. It is large, so it is passed as `inout`, which never copies it.
struct OutcomeFacts {
    /// 0 if no response was sent.
    var status: Int?
    var method: LineText?
    var target: LineText?
    var route: LineText?
    var userAgent: LineText?
    var microseconds: Int64?
    var message: LineText?
    var job: LineText?
    var jobResult: Outcome.Result?
    var grpcCode: LineText?
    var grpcService: LineText?
    var grpcMethod: LineText?

    /// Whether the line has the format of an access log.
    var isAccessLog = false
    /// Whether a job has ended, although it may have no name.
    var isJob = false
    var isAbandoned = false
    var isStream = false
    /// Whether the entry is about an outgoing call, or repeats what another entry reports.
    var isForeign = false
    /// Whether the entry has an exception or another reason for a failure.
    var hasCause = false
    /// Whether further lines follow. They may explain a failure, but never decide what the first is.
    var hasMoreLines = false

    private(set) var hasHTTPKey = false
    private(set) var hasClient = false
    private(set) var code: Int?
    /// The field `status`, if it is a word such as `failed`.
    private(set) var statusResult: Outcome.Result?
    private(set) var jobClass: LineText?
    private(set) var hasJobID = false
    private var plainDuration: LineText?
    private var unit: LoggedDuration.Unit?

    private static let emptyValues = Vocabulary("null nil <nil> none false undefined 0")

    /// The duration, also from a number whose unit the program's other keys imply.
    var duration: Int64? {
        microseconds ?? plainDuration.flatMap { LoggedDuration.microseconds($0, unit: unit) }
    }

    var hasDuration: Bool { microseconds != nil || plainDuration != nil }

    mutating func take(_ key: OutcomeKey, _ value: LineText) {
        if value.isEmpty || value.equals("-") { return }
        switch key {
        case .method: if method == nil && Request.isMethod(value) { method = value }
        case .target: if target == nil && Request.isTarget(value) { target = value }
        case .route: if route == nil && value.begins("/") { route = value }
        case .requestLine:
            guard let parts = Request.split(requestLine: value) else { return }
            take(.method, value[parts.method])
            take(.target, value[parts.target])
            hasClient = true
        case .status:
            status = status ?? Self.status(value)
            if status == nil { statusResult = statusResult ?? Outcome.Result(word: value) }
        case .httpStatus:
            status = status ?? Self.status(value)
            hasHTTPKey = true
        case .code: code = code ?? Self.status(value)
        case .userAgent:
            userAgent = userAgent ?? value
            hasClient = true
        case .client: hasClient = true
        case .duration(let unit): takeDuration(value, unit: unit)
        case .program(let unit): self.unit = unit
        case .message: message = message ?? value
        case .logger: isForeign = isForeign || OutcomeWords.isForeign(logger: value)
        case .error: hasCause = hasCause || !Self.emptyValues.contains(value)
        case .side: isForeign = isForeign || value.equals("client")
        case .grpcCode: grpcCode = grpcCode ?? value
        case .grpcService: grpcService = grpcService ?? value
        case .grpcMethod: grpcMethod = grpcMethod ?? value
        case .grpcType: isStream = isStream || value.ends("stream")
        case .job: job = job ?? value
        case .jobResult: jobResult = jobResult ?? Outcome.Result(word: value)
        case .jobClass: jobClass = jobClass ?? value
        case .jobID: (hasJobID, unit) = (true, .seconds)
        case .type: isJob = isJob || value.equals("platform.report")
        case .response, .headers, .data: break
        }
    }

    mutating func take(_ line: JobLine) {
        isJob = true
        jobResult = line.result
        job = line.name
        microseconds = line.microseconds
        hasCause = hasCause || line.hasCause
    }

    private mutating func takeDuration(_ value: LineText, unit: LoggedDuration.Unit?) {
        guard microseconds == nil, value.first.map(Bytes.isDigit) == true else { return }
        microseconds = LoggedDuration.microseconds(value, unit: unit)
        if microseconds == nil && plainDuration == nil { plainDuration = value }
    }

    /// Returns a status of HTTP, or 0 for `0` and `000`.
    static func status(_ text: LineText) -> Int? {
        if text.equals("0") { return 0 }
        guard LogLevel.status(ofField: text.buffer) != nil else { return nil }
        return Bytes.decimal(text.buffer, at: 0, digits: 3)
    }
}
