import LogModel

/// The lines of a stack trace, without what runtimes and collectors put before each.
struct TraceLines {
    private var rest: LineText
    private let hasPrefixes: Bool
    private let repeated: (prefix: RepeatedPrefix, first: UnsafeRawBufferPointer)?
    private let lineBreak: UInt8
    private var isFirst = true
    /// The latest line with its indentation, and without a repeated header.
    private(set) var printed: LineText

    init(_ text: LineText) {
        rest = text
        printed = text.prefix(0)
        let hasLineFeeds = text.trimmed.contains(0x0A)
        // Lambda replaces line feeds with carriage returns, so that CloudWatch keeps one event.
        lineBreak = hasLineFeeds ? 0x0A : 0x0D
        hasPrefixes = hasLineFeeds && LinePrefix(text.buffer) != nil
        let prefix = hasLineFeeds ? RepeatedPrefix(ofEntry: text) : nil
        repeated = prefix.map { ($0, text.buffer) }
    }

    /// The line is trimmed.
    mutating func next() -> (line: LineText, isIndented: Bool)? {
        if rest.isEmpty { return nil }
        let end = rest.base.position(of: lineBreak, in: rest.startIndex..<rest.endIndex)
        var line = rest[..<(end ?? rest.endIndex)]
        rest = rest[line.endIndex...].dropFirst()
        if !isFirst { line = line.dropFirst(prefixEnd(of: line.buffer)) }
        isFirst = false
        printed = line.ends("\r") ? line.dropLast() : line
        // Python draws a margin beside the members of an exception group.
        if line.trimmed.begins("| ") { line = line.trimmed.dropFirst(2) }
        var text = line.trimmed
        // Lambda indents with no-break spaces.
        while text.first == 0xC2 && text.dropFirst().first == 0xA0 {
            text = text.dropFirst(2).trimmed
        }
        return (text, text.startIndex > line.startIndex)
    }

    private func prefixEnd(of line: UnsafeRawBufferPointer) -> Int {
        let known = hasPrefixes ? LinePrefix(line)?.end ?? 0 : 0
        guard let repeated, let body = repeated.prefix.body(of: line, first: repeated.first)
        else { return known }
        // Spaces beyond a known prefix are indentation, also if the first line has them.
        let extra = line[min(known, body.startIndex)..<body.startIndex]
        return extra.allSatisfy(Bytes.isSpace) ? known : body.startIndex
    }
}
