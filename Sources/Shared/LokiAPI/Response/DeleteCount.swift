import LogModel

/// The response of `/sigyn/api/v1/delete/count`: what a delete request would erase, from its start up to ``next``.
public struct DeleteCount: Equatable, Sendable {
    public var lines = 0
    /// Lines that the same query shows with `__error__`, and that are kept.
    public var failedLines = 0
    /// The exclusive end for the request: the given one, but no later than the present or the newest counted line require.
    public var end: Timestamp
    /// The `start` of the next page; nil on the last.
    public var next: Timestamp?
    public var warnings: [String] = []

    public init(end: Timestamp) { self.end = end }

    /// Adds the following page.
    public mutating func add(_ page: DeleteCount) {
        lines &+= page.lines
        failedLines &+= page.failedLines
        end = max(end, page.end)
        next = page.next
        for warning in page.warnings where !warnings.contains(warning) { warnings.append(warning) }
    }

    public var json: [UInt8] {
        var object = JSONObject()
        object.int("lines", lines)
        object.int("failedLines", failedLines)
        object.string("end", TimeText.parameter(for: end))
        object.optional("next", next.map { TimeText.parameter(for: $0) })
        object.strings("warnings", warnings)
        return object.closed
    }

    public init(json bytes: [UInt8]) throws(FormatError) {
        let json = try JSONValue(parsing: bytes)
        guard let lines = json["lines"]?.integer, let failedLines = json["failedLines"]?.integer, let end = try Self.time(json["end"])
        else { throw FormatError(.invalid("expected lines, failedLines and end"), at: 0) }
        (self.lines, self.failedLines, self.end) = (Int(lines), Int(failedLines), end)
        next = try Self.time(json["next"])
        warnings = json["warnings"]?.array?.compactMap(\.string) ?? []
    }

    private static func time(_ json: JSONValue?) throws(FormatError) -> Timestamp? {
        guard let text = json?.string else { return nil }
        do { return try TimeText.parameter(text) } catch { throw FormatError(.invalid(error.message), at: 0) }
    }
}
