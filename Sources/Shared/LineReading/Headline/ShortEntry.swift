import LogModel

/// Shortens an entry without cutting off its exception.
public enum ShortEntry {
    private static let gap = OneLine.ellipsis
    /// A line break before a part, and a line for the gap after it.
    private static let partOverheadBytes = 5
    private static let partBytesMin = 120

    /// Returns at most `bytesMax` bytes; an entry that fits is unchanged.
    ///
    /// An entry with an exception becomes its headline and place, and then as much of the decoded trace as fits. The frames of
    /// libraries go first. Any other entry keeps both ends, and its headline if that was between them.
    public static func text(of line: String, bytesMax: Int) -> String {
        if line.utf8.count <= bytesMax { return line }
        if bytesMax < gap.utf8.count { return "" }
        var reader = EntryReader()
        reader.read(line, metadata: [:])
        let summary = EntrySummary(reader)
        if summary.exception == nil {
            let short = ends(of: line, bytesMax: bytesMax)
            let start = Array(reader.headline.prefix(min(bytesMax, partBytesMin) / 4))
            let showsMessage =
                start.isEmpty
                || Array(short.utf8).withUnsafeBytes { Bytes.find(start, in: $0) != nil }
            if showsMessage || reader.isRequest
                || !reader.content.fallback.isEmpty && reader.headline == reader.content.fallback
            {
                return short
            }
        }
        let place = summary.placeSuffix.utf8.count <= bytesMax / 3 ? summary.placeSuffix : ""
        let heading = start(of: summary.headline, bytesMax: bytesMax - place.utf8.count) + place
        var parts = TracePart.outline(of: reader.content)
        // The other fields of a line whose trace was decoded.
        if parts.first.map({ line.utf8.starts(with: $0.text.utf8.prefix { $0 != 0x0A }) }) != true {
            parts.insert(TracePart(kind: .text, text: String(line.prefix { !$0.isNewline })), at: 0)
        }
        let isInnermostLast = reader.content.chain.exceptions.last?.isPython == true
        return heading
            + excerpt(
                of: parts, bytesMax: bytesMax - heading.utf8.count, isInnermostLast: isInnermostLast
            )
    }

    /// Each line of the result begins with a line break.
    private static func excerpt(of parts: [TracePart], bytesMax: Int, isInnermostLast: Bool)
        -> String
    {
        var room = bytesMax - partOverheadBytes
        if room < 0 { return "" }
        let partBytesMax = max(partBytesMin, room / min(parts.count, 4) - partOverheadBytes)
        let inward =
            isInnermostLast
            ? Array(parts.indices.dropFirst().reversed()) : Array(parts.indices.dropFirst())
        let kinds: [TracePart.Kind] = [.exception, .application, .text, .library]
        var kept = [String?](repeating: nil, count: parts.count)
        for indices in [[0]] + kinds.map({ kind in inward.filter { parts[$0].kind == kind } }) {
            for index in indices {
                let shorten = parts[index].kind == .text ? ends : start
                let text = shorten(parts[index].text, partBytesMax)
                guard text.utf8.count + partOverheadBytes <= room else { break }
                room -= text.utf8.count + partOverheadBytes
                kept[index] = text
            }
        }
        var result = ""
        for index in kept.indices where kept[index] != nil || index == 0 || kept[index - 1] != nil {
            result += "\n" + (kept[index] ?? gap)
        }
        return result
    }

    private static func start(of text: String, bytesMax: Int) -> String {
        if text.utf8.count <= bytesMax { return text }
        var end = text.utf8.index(text.startIndex, offsetBy: max(0, bytesMax - gap.utf8.count))
        while UTF8.isContinuation(text.utf8[end]) { end = text.utf8.index(before: end) }
        return String(decoding: text.utf8[..<end], as: UTF8.self) + gap
    }

    private static func ends(of text: String, bytesMax: Int) -> String {
        if text.utf8.count <= bytesMax { return text }
        let tail = text.utf8.suffix((bytesMax - gap.utf8.count) / 3).drop(
            while: UTF8.isContinuation)
        return start(of: text, bytesMax: bytesMax - tail.count)
            + String(decoding: tail, as: UTF8.self)
    }
}
