/// Cuts an entry that is too long to be stored. Unlike ``ShortEntry``, it keeps as much of the
/// original text as fits.
public enum TruncatedEntry {
    private static let gap = Array("…[truncated]".utf8)

    /// Returns at most `bytesMax` bytes that have the entry's exception. Returns nil if it has none,
    /// or if its first `bytesMax` bytes do.
    public static func keepingException(of entry: [UInt8], bytesMax: Int) -> [UInt8]? {
        guard entry.count > bytesMax, bytesMax > gap.count else { return nil }
        guard let wanted = exception(in: entry[...]) else { return nil }
        if exception(in: entry.prefix(bytesMax)) == wanted { return nil }
        if let ends = bothEnds(of: entry, bytesMax: bytesMax), exception(in: ends[...]) == wanted {
            return ends
        }
        return Array(
            ShortEntry.text(of: String(decoding: entry, as: UTF8.self), bytesMax: bytesMax).utf8)
    }

    private static func exception(in entry: ArraySlice<UInt8>) -> [UInt8]? {
        var reader = EntryReader()
        entry.withUnsafeBytes { reader.read($0) }
        return reader.exception.isEmpty ? nil : reader.headline
    }

    /// Removes whole lines from the middle, so that a trace in a JSON string leaves valid JSON.
    private static func bothEnds(of entry: [UInt8], bytesMax: Int) -> [UInt8]? {
        let lineBreak = Array((entry.contains(0x0A) ? "\n" : "\\n").utf8)
        let half = (bytesMax - gap.count) / 2
        guard let last = entry.prefix(half).ranges(of: lineBreak).last,
            let first = entry.suffix(half).firstRange(of: lineBreak)
        else { return nil }
        return Array(entry[..<last.lowerBound]) + gap + entry[first.lowerBound...]
    }
}
