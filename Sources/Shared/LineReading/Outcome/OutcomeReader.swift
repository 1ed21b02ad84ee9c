import LogModel

/// Decides whether an entry ends a request or a job, and how (docs/reference/outcomes.md). Its
/// buffers are reused.
///
/// A change to its results must raise `OutcomeSummaryObject.edition`, since they are stored.
public struct OutcomeReader: Sendable {
    /// The structured metadata that can describe a request or a job beside the line.
    public static let attributeNames: [String] =
        resultAttributeNames + [
            "method", "http_method", "http_request_method", "RequestMethod", "path", "http_target",
            "url_path", "RequestPath", "route", "http_route", "user_agent", "user_agent_original",
            "duration", "duration_ms", "target_s", "time_taken", "ElapsedMilliseconds",
            "rpc_service", "rpc_method", "job_name", "scope_name", "exception_type",
        ]

    static let resultAttributeNames = [
        "status", "status_code", "statusCode", "StatusCode", "res_statusCode", "response_code",
        "response_status", "http_status", "http_status_code", "http_response_status_code",
        "httpRequest_status", "DownstreamStatus", "elb_status_code", "sc_status",
        "rpc_grpc_status_code", "outcome",
    ]

    private static let attributeKeys: [OutcomeKey?] = attributeNames.map { name in
        Array(name.utf8).withUnsafeBytes { OutcomeKey($0[...]) }
    }

    /// A wrapper, colors, and a message.
    private static let layersMax = 3

    /// The route with its method, or the job's name, of the last outcome. It may be empty.
    public var name: [UInt8] { verdict.name }
    /// The HTTP status of the last outcome.
    public var status: Int? { verdict.status }
    /// Whether the last entry says nothing but its outcome: it has no exception and no reason.
    public var isBare: Bool { verdict.isBare }

    private var verdict = OutcomeVerdict()
    private var attributes: [(key: OutcomeKey, value: Range<Int>)] = []
    private var attributeBytes: [UInt8] = []
    private var spareBuffers: [[UInt8]] = []

    public init() {}

    /// Notes metadata for the next entry that is read.
    ///
    /// - Parameter attribute: a position in ``attributeNames``.
    public mutating func add(_ attribute: Int, _ value: UnsafeRawBufferPointer) {
        guard let key = Self.attributeKeys[attribute] else { return }
        let start = attributeBytes.count
        attributeBytes.append(contentsOf: value)
        attributes.append((key, start..<attributeBytes.count))
    }

    public mutating func read(_ line: UnsafeRawBufferPointer) -> Outcome? {
        verdict.reset()
        var outcome = read(line, layer: 0)
        if attributes.isEmpty { return outcome }
        if outcome == nil {
            var facts = OutcomeFacts()
            facts.message = line[...]
            outcome = conclude(&facts, line)
        }
        attributes.removeAll(keepingCapacity: true)
        attributeBytes.removeAll(keepingCapacity: true)
        return outcome
    }

    /// Whether a line that follows this entry reports an outcome that the joined entry would lack.
    public static func hasOwnOutcome(_ line: UnsafeRawBufferPointer, after entry: [UInt8]) -> Bool {
        var reader = OutcomeReader()
        guard reader.read(line) != nil else { return false }
        guard !entry.contains(0x0A), entry.withUnsafeBytes({ reader.read($0) }) == nil else {
            return true
        }
        // ASP.NET Core's console writes a request below its header.
        return (entry + [0x0A] + line).withUnsafeBytes { reader.read($0) } == nil
    }

    private mutating func read(_ entry: UnsafeRawBufferPointer, layer: Int) -> Outcome? {
        if entry.has("{") { return read(object: entry, layer: layer) }
        var end = entry.position(of: 0x0A, in: entry.indices) ?? entry.count
        if entry.position(of: ColorCode.escape, in: 0..<end) != nil {
            return read(layer: layer + 1) { _ = Decolorizer.strip(entry, into: &$0) }
        }
        if Request.continuesWithRequest(entry, at: end) {
            end = entry.position(of: 0x0A, in: end + 1..<entry.count) ?? entry.count
        }
        let hasMoreLines = !entry[end...].allSatisfy(Bytes.isSpace)
        while end > 0 && Bytes.isSpace(entry[end - 1]) { end -= 1 }
        let line = entry[..<end].buffer
        let cues = OutcomeCues(line)
        var facts = OutcomeFacts()
        facts.hasMoreLines = hasMoreLines
        if cues.mayHaveJob || JobLine.endsAsSidekiq(line[...]), let job = JobLine(line[...]) {
            facts.take(job)
            return conclude(&facts, line)
        }
        if cues.mayHaveRequest || line[...].contains(UInt8(ascii: "\"")),
            let request = Request(text: line)
        {
            return facts.take(request, in: line) ? conclude(&facts, line) : nil
        }
        guard LineStructure(line).mayHaveFields else { return nil }
        // A quoted message, or JSON behind a header, may have the text of a request or a job.
        let mayNest =
            (cues.mayHaveRequest || cues.mayHaveJob)
            && (line.end(of: "msg=\"") != nil || line[...].ends("\"}"))
        guard mayNest || OutcomeCues.mayHaveKeys(line) else { return nil }
        facts.readText(fieldsOf: line)
        return conclude(&facts, line) ?? read(messageOf: &facts, layer: layer)
    }

    private mutating func read(object line: UnsafeRawBufferPointer, layer: Int) -> Outcome? {
        if !OutcomeCues.mayHaveKeys(line) && !line.has(#"{"log":"#) {
            let cues = OutcomeCues(line)
            guard cues.mayHaveRequest || cues.mayHaveJob else { return nil }
        }
        var facts = OutcomeFacts()
        facts.readJSON(line, from: 0)
        return conclude(&facts, line) ?? read(messageOf: &facts, layer: layer)
    }

    /// Reads a message, or a wrapped line, as an entry of its own.
    private mutating func read(
        messageOf facts: inout OutcomeFacts, layer: Int
    ) -> Outcome? {
        guard !facts.isForeign, let message = facts.message, layer < Self.layersMax else {
            return nil
        }
        let outcome =
            message.contains(UInt8(ascii: "\\"))
            ? read(layer: layer + 1) { Self.decode(message, into: &$0) }
            : read(message.buffer, layer: layer + 1)
        if facts.hasCause || facts.hasMoreLines { verdict.isBare = false }
        return outcome
    }

    private static func decode(_ string: LineText, into text: inout [UInt8]) {
        guard LogfmtScanner.hasValidEscapes(string.base, string.indices) else {
            return text.append(contentsOf: string.buffer)
        }
        LogfmtScanner.decode(string.base, string.indices, into: &text)
    }

    /// Reads the text that `write` appends to an empty buffer.
    private mutating func read(layer: Int, _ write: (inout [UInt8]) -> Void) -> Outcome? {
        guard layer <= Self.layersMax else { return nil }
        var text = spareBuffers.popLast() ?? []
        text.removeAll(keepingCapacity: true)
        write(&text)
        let outcome = text.withUnsafeBytes { read($0, layer: layer) }
        spareBuffers.append(text)
        return outcome
    }

    /// Completes the facts of the line with those of the metadata.
    private mutating func conclude(_ facts: inout OutcomeFacts, _ line: UnsafeRawBufferPointer)
        -> Outcome?
    {
        if attributes.isEmpty { return verdict.decide(&facts, line) }
        let bytes = attributeBytes
        return bytes.withUnsafeBytes { bytes in
            var all = facts
            for (key, value) in attributes { all.take(key, bytes[value]) }
            // Without a method, `path` may name the log's file.
            if facts.target == nil && all.method == nil && facts.status != nil { all.target = nil }
            return verdict.decide(&all, line)
        }
    }
}
