/// The forms of trace and request IDs.
enum TraceID {
    /// Stream labels that may hold one.
    static let names = ["trace_id", "traceID", "traceId", "traceid", "span_id", "request_id", "requestId", "correlation_id"]

    /// The numbers of hexadecimal digits between the dashes of a span ID, a trace ID and a UUID.
    private static let shapes = [[16], [32], [8, 4, 4, 4, 12]]
    private static let traceparentShape = [2, 32, 16, 2]
    private static let xRayShape = [1, 8, 24]

    /// Returns the ID if the whole text is one; of a W3C `traceparent`, its trace ID.
    static func find(_ text: String) -> String? {
        let bare = text.trimmingPrefix("Root=")
        let groups = bare.split(separator: "-", omittingEmptySubsequences: false)
        guard groups.allSatisfy({ $0.allSatisfy { $0.isASCII && $0.isHexDigit } }) else { return nil }
        let shape = groups.map(\.count)
        if shape == traceparentShape && groups[0] == "00" { return String(groups[1]) }
        return shapes.contains(shape) || shape == xRayShape && groups[0] == "1" ? String(bare) : nil
    }
}
