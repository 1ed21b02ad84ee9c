import LogModel

/// Decides from the facts of an entry whether it is an outcome, and keeps that outcome's details.
struct OutcomeVerdict: Sendable {
    private(set) var name: [UInt8] = []
    private(set) var status: Int?
    var isBare = false

    private static let nameBytesMax = 160
    private static let probeAgents: [StaticString] = [
        "kube-probe/", "ELB-HealthChecker/", "GoogleHC/", "Envoy/HC", "Consul Health Check",
        "Amazon-Route53-Health-Check", "Edge Health Probe", "HealthCheck/", "Prometheus/",
        "Blackbox Exporter/",
    ]

    mutating func reset() {
        if !name.isEmpty { name.removeAll(keepingCapacity: true) }
        status = nil
        isBare = false
    }

    mutating func decide(_ facts: inout OutcomeFacts, _ line: UnsafeRawBufferPointer) -> Outcome? {
        if facts.isForeign { return nil }
        guard let outcome = job(&facts) ?? grpcCall(&facts) ?? request(&facts, line) else {
            return nil
        }
        // Only errors and rejections are asked about.
        if outcome.result != .ok {
            let hasCause = facts.hasCause || facts.hasMoreLines
            isBare = !hasCause && (facts.message.map(OutcomeWords.saysNothing) ?? true)
        }
        return outcome
    }

    private mutating func job(_ facts: inout OutcomeFacts) -> Outcome? {
        var result = facts.jobResult
        var job = facts.job
        if facts.hasJobID, let jobClass = facts.jobClass {
            job = jobClass
            if let message = facts.message, message.equals("done") || message.equals("fail") {
                result = Outcome.Result(word: message)
            }
        }
        guard facts.isJob || job != nil else { return nil }
        // Many entries about a job have a status, but only its last one has a duration.
        if facts.hasDuration { result = result ?? facts.statusResult }
        guard let result else { return nil }
        if let job { append(name: job) }
        return Outcome(.job, result, microseconds: facts.duration)
    }

    private mutating func grpcCall(_ facts: inout OutcomeFacts) -> Outcome? {
        guard let code = facts.grpcCode, let result = Outcome.Result(grpcCode: code) else {
            return nil
        }
        if let method = facts.grpcMethod {
            if let service = facts.grpcService {
                append(name: service)
                name.append(UInt8(ascii: "/"))
            }
            append(name: method)
        }
        let isProbe = facts.grpcService?.begins("grpc.health.") == true
        let isStream = facts.isStream || facts.message?.cut(at: " streaming call") != nil
        return Outcome(
            isProbe ? .probe : .request, result, microseconds: isStream ? nil : facts.duration)
    }

    private mutating func request(_ facts: inout OutcomeFacts, _ line: UnsafeRawBufferPointer)
        -> Outcome?
    {
        // pino-http has this message, and the status that was about to be sent or none.
        let isAborted = facts.message?.equals("request aborted") == true
        let code = facts.method == nil ? nil : facts.code
        guard let status = isAborted ? 0 : facts.status ?? code,
            facts.isAccessLog || Self.isServedRequest(&facts, status: status)
        else { return nil }
        self.status = status
        var isProbe = facts.userAgent.map(Self.isProbe(agent:)) ?? false
        var isStream = facts.isStream || status == 101
        if let path = (facts.route ?? facts.target).flatMap(OperationPath.init) {
            if let method = facts.method, Request.isMethod(method) {
                name.append(contentsOf: method.buffer)
                name.append(0x20)
            }
            let hints = path.write(
                to: &name, bytesMax: Self.nameBytesMax, isTemplate: facts.route != nil)
            isProbe = isProbe || hints.isProbe
            isStream = isStream || hints.isStream
            if Self.isChosenByClient(status) { name.removeAll(keepingCapacity: true) }
        }
        var microseconds = isStream ? nil : facts.duration
        if microseconds != nil && Self.isLongResponse(&facts, line) { microseconds = nil }
        let result = facts.isAbandoned ? .abandoned : Outcome.Result(status: status)
        return Outcome(isProbe ? .probe : .request, result, microseconds: microseconds)
    }

    /// Most requests are those of browsers.
    private static func isProbe(agent: LineText) -> Bool {
        !agent.begins("Mozilla/") && agent.begins(anyOf: probeAgents)
    }

    /// Whether fields with a status describe a request that this service has served.
    private static func isServedRequest(_ facts: inout OutcomeFacts, status: Int) -> Bool {
        let hasPath = facts.target != nil || facts.route != nil
        // Other programs have a status 0 too.
        if status == 0 && !(hasPath && facts.method != nil) { return false }
        if facts.target?.begins("http") == true && !facts.hasClient { return false }
        guard let message = facts.message else {
            return hasPath || facts.method != nil || facts.hasDuration || facts.hasHTTPKey
        }
        if OutcomeWords.namesOutgoingCall(message) { return false }
        if facts.hasDuration { return true }
        // An error that is logged during a request precedes the entry that ends it.
        if hasPath || facts.method != nil {
            return !facts.hasCause || OutcomeWords.saysNothing(message)
        }
        return Request.isGeneric(message: message)
    }

    /// Whether a client gets this status for any path that it makes up.
    private static func isChosenByClient(_ status: Int) -> Bool {
        switch status {
        case 400, 404, 405, 414, 444, 501, 505: true
        default: false
        }
    }

    private static func isLongResponse(_ facts: inout OutcomeFacts, _ line: UnsafeRawBufferPointer)
        -> Bool
    {
        facts.method?.equals("CONNECT") == true || line.end(of: "event-stream") != nil
            || facts.target?.cut(at: "watch=true") != nil
    }

    private mutating func append(name text: LineText) {
        var text = text.prefix(Self.nameBytesMax / 2)
        // JSON doubles the backslashes of PHP's names.
        while let (part, rest) = text.cut(at: "\\\\") {
            UTF8Text.appendRepaired(part.buffer, to: &name)
            name.append(UInt8(ascii: "\\"))
            text = rest
        }
        UTF8Text.appendRepaired(text.buffer, to: &name)
    }
}
