import ChangeStatistics
import LineReading
import LineStages
import LogEngine
import LogModel
import LogQL
import PlainSearch

/// Writes an entry's `reading` for the web UI (docs/reference/http-api.md): the fields of its line,
/// and its headline, trace, error group and request IDs.
public struct EntryDescriber {
    private typealias Members = [(name: String, value: JSONValue)]

    /// The metadata that logship makes of AWS's access logs; the later names are those of S3 and WAF.
    private static let requestParts = [
        ["method", "operation"], ["path", "uri", "url", "key"], ["status", "action"],
    ]
    /// A shorter line has been rewritten by the query.
    private static let recordBytesMin = 100

    private var fields = LineDescriber()
    private var reader = EntryReader()
    private var fingerprint = ErrorFingerprint(findsVariant: true)
    private var outcomes = OutcomeReader()
    private var lastLevel: (name: String?, severity: Severity?)

    public init() {}

    public mutating func json(of entry: ResultEntry, in stream: Labels) -> [UInt8] {
        entry.line.withUnsafeBytes { json(of: entry, LineStructure($0), in: stream) }
    }

    private mutating func json(
        of entry: ResultEntry, _ structure: LineStructure, in stream: Labels
    ) -> [UInt8] {
        var out = fields.json(of: structure)
        var attributes: [String: String] = [:]
        for attribute in EntryReader.Attribute.allCases {
            guard let value = entry.structuredMetadata[attribute.rawValue] else { continue }
            attributes[attribute.rawValue] = value
            Array(value.utf8).withUnsafeBytes { reader.add(attribute, $0) }
        }
        entry.line.withUnsafeBytes { reader.read($0) }
        let summary = EntrySummary(reader)
        var members = Self.request(inMetadataOf: entry, stream) ?? Self.members(of: summary)
        if summary.frame != nil {
            let parts = TracePart.outline(
                of: String(decoding: entry.line, as: UTF8.self), metadata: attributes)
            members.append(("trace", .array(parts.map(Self.json))))
        }
        if let term = errorTerm(of: entry, stream) { members.append(("error", .text(term.text))) }
        if hasFailed(entry) { members.append(("failed", .boolean(true))) }
        let ids = ids(of: entry, structure, stream)
        if !ids.isEmpty { members.append(("ids", .array(ids))) }
        // The two objects become one.
        out.removeLast()
        let joint = out.count
        JSONValue.members(members).write(to: &out)
        out[joint] = UInt8(ascii: ",")
        return out
    }

    private static func request(inMetadataOf entry: ResultEntry, _ stream: Labels) -> Members? {
        guard stream["job"]?.hasPrefix("aws_") == true, entry.line.count >= recordBytesMin else {
            return nil
        }
        let parts = requestParts.compactMap { $0.compactMap { entry.structuredMetadata[$0] }.first }
        guard parts.count > 1 else { return nil }
        return [
            ("headline", .text(parts.joined(separator: " "))), ("fromMetadata", .boolean(true)),
        ]
    }

    private static func members(of summary: EntrySummary) -> Members {
        var members: Members = [("headline", .text(summary.headline))]
        if let frame = summary.frame, frame.isApplication {
            members.append(("place", .text(frame.place)))
        }
        for (name, exception) in [("exception", summary.exception), ("outer", summary.outer)] {
            guard let exception else { continue }
            members.append(
                (
                    name,
                    .members([
                        ("type", .text(exception.type)), ("message", .text(exception.message)),
                    ])
                ))
        }
        if summary.exception != nil, !summary.message.isEmpty, summary.message != summary.headline {
            members.append(("logged", .text(summary.message)))
        }
        return members
    }

    private static func json(_ part: TracePart) -> JSONValue {
        var members: Members = [("kind", .text(part.kind.rawValue)), ("text", .text(part.text))]
        guard let frame = part.frame else { return .members(members) }
        var texts = [("path", frame.path), ("function", frame.function)]
        if frame.isApplication { texts += [("place", frame.place), ("source", frame.source)] }
        for (name, text) in texts where !text.isEmpty { members.append((name, .text(text))) }
        if let line = frame.line { members.append(("line", .number("\(line)"))) }
        return .members(members)
    }

    /// Returns whether the entry counts in the failure rate.
    private mutating func hasFailed(_ entry: ResultEntry) -> Bool {
        for (position, name) in OutcomeReader.attributeNames.enumerated() {
            guard let value = entry.structuredMetadata[name] else { continue }
            Array(value.utf8).withUnsafeBytes { outcomes.add(position, $0) }
        }
        let result = entry.line.withUnsafeBytes { outcomes.read($0) }?.result
        return result == .failed || result == .abandoned
    }

    private mutating func errorTerm(of entry: ResultEntry, _ stream: Labels) -> ErrorTerm? {
        let level =
            entry.structuredMetadata[LineSampler.detectedLevel] ?? stream[LineSampler.detectedLevel]
        if level != lastLevel.name {
            lastLevel = (level, level.flatMap(PatternSeverity.of(level:)))
        }
        let severity = lastLevel.severity
        guard
            entry.line.withUnsafeBytes({
                PatternSeverity.isError(line: $0, reader, level: severity)
            })
        else { return nil }
        for attribute in ErrorFingerprint.Attribute.allCases {
            guard let value = entry.structuredMetadata[attribute.rawValue] else { continue }
            Array(value.utf8).withUnsafeBytes { fingerprint.add(attribute, $0) }
        }
        entry.line.withUnsafeBytes { fingerprint.read($0) }
        return ErrorTerm(
            fingerprint: String(decoding: fingerprint.digits, as: UTF8.self),
            variant: String(decoding: fingerprint.variant, as: UTF8.self),
            service: stream[ErrorLabel.service] ?? "")
    }

    private func ids(
        of entry: ResultEntry, _ structure: LineStructure, _ stream: Labels
    ) -> [JSONValue] {
        var ids = RequestIDs()
        for labels in [entry.structuredMetadata, stream, entry.parsed] {
            labels.forEach({ ids.add(name: $0, value: $1) })
        }
        let line = structure.line
        fields.forEachField(of: line) { name, value in
            name.withUnsafeBytes { ids.add(name: $0, value: value) }
        }
        if let text = structure.isObject ? structure.message?.text : line.indices {
            ids.add(text: line[text].buffer, message: reader.message)
        }
        return ids.found.map {
            .members([
                ("name", .text($0.name)), ("value", .text($0.value)),
                ("kind", .text($0.kind.rawValue)),
            ])
        }
    }
}
