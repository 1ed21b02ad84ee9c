import LineReading
import LogModel

/// Truncates the longest metadata values of an entry until it is within the size limit, and marks it.
///
/// OpenTelemetry puts exceptions into attributes, and its exporters do not resend a rejected record.
struct MetadataTruncation {
    /// 0 is no limit.
    let bytesMax: Int

    /// The name of the pair that lists the truncated values.
    private static let markerName = "truncated_attributes"
    private static let suffix = "…[truncated]"
    /// An entry whose values would have to be shorter is left as it is, and rejected.
    private static let valueBytesMin = 64

    func apply(to entries: inout PushedEntries) {
        let columns = entries.columns
        guard bytesMax > 0, (0..<columns.count).contains(where: { columns.metadataRange($0).count > bytesMax }) else { return }
        var metadata: [UInt8] = []
        var ends: [UInt32] = []
        for row in 0..<columns.count {
            let encoded = columns.metadata[columns.metadataRange(row)]
            if encoded.count > bytesMax, let shorter = encoded.withUnsafeBytes(truncated) {
                metadata += shorter
            } else {
                metadata += encoded
            }
            ends.append(UInt32(truncatingIfNeeded: metadata.count))
        }
        entries.setMetadata(metadata, ends: ends)
    }

    /// Nil if the entry fits, or cannot be made to fit.
    private func truncated(_ encoded: UnsafeRawBufferPointer) -> [UInt8]? {
        var pairs = Labels(encodedUnchecked: encoded).pairs.filter { $0.name != Self.markerName }
        let longestFirst = pairs.indices.sorted { (pairs[$1].value.utf8.count, $0) < (pairs[$0].value.utf8.count, $1) }
        /// The size without the values that are truncated.
        var rest = pairs.reduce(0) { $0 + $1.name.utf8.count + $1.value.utf8.count }
        guard rest > bytesMax else { return nil }
        rest += Self.markerName.utf8.count
        for (place, index) in longestFirst.enumerated() {
            rest += pairs[index].name.utf8.count + 1 - pairs[index].value.utf8.count
            let valueBytes = (bytesMax - rest) / (place + 1)
            let next = longestFirst.dropFirst(place + 1).first.map { pairs[$0].value.utf8.count } ?? 0
            guard valueBytes >= max(next, Self.valueBytesMin) else { continue }
            let cut = longestFirst[...place].sorted()
            for index in cut { pairs[index] = Label(pairs[index].name, Self.shortened(pairs[index].value, bytes: valueBytes)) }
            return MetadataCodec.encode(pairs + [Label(Self.markerName, cut.map { pairs[$0].name }.joined(separator: ","))])
        }
        return nil
    }

    /// At most `bytes` with the suffix, and of whole characters.
    private static func shortened(_ value: String, bytes: Int) -> String {
        if let trace = TruncatedEntry.keepingException(of: Array(value.utf8), bytesMax: bytes - suffix.utf8.count) {
            return String(decoding: trace, as: UTF8.self)
        }
        var kept = Array(value.utf8.prefix(bytes - suffix.utf8.count + 1))
        while let last = kept.popLast(), UTF8.isContinuation(last) {}
        return String(decoding: kept, as: UTF8.self) + suffix
    }
}
