import LineReading
import LogModel

/// Tells a tool's columns from a logger's header, which may also have a name and a time.
extension ColumnLayout {
    /// - Parameter head: without blank lines.
    func fits(_ head: [[UInt8]]) -> Bool {
        let unwrapped = head.map { $0.withUnsafeBytes(unwrap) }
        let lines = unwrapped.compactMap(\.self)
        if lines.isEmpty { return false }
        if hasContinuations {
            guard
                let first = unwrapped.prefix(ExportReader.preambleLinesMax + 1).firstIndex(where: {
                    $0 != nil
                })
            else { return false }
            return isOfTool(lines, among: Array(head[first...]))
        }
        // With `--timestamps`, every line has one.
        if columns.contains(.time) {
            let withoutTime = withoutLastColumn
            let count = head.count { $0.withUnsafeBytes(withoutTime.unwrap) != nil }
            return lines.count >= count - 1 && withoutTime.fits(head) && hasNanoseconds(head)
        }
        if columns == [.pod] { return 2 * lines.count >= head.count }
        return isOfCompose(lines, among: head)
    }

    /// An application's own time is rarely that precise.
    private func hasNanoseconds(_ head: [[UInt8]]) -> Bool {
        let bodies = head.compactMap { $0.withUnsafeBytes(withoutLastColumn.unwrap) }
        return bodies[0].text.prefix { $0 != 0x20 }.drop { $0 != UInt8(ascii: ".") }.dropFirst()
            .prefix(while: Bytes.isDigit).count == 9
    }

    private func isOfCompose(_ lines: [ExportedLine], among head: [[UInt8]]) -> Bool {
        if head.contains(where: { $0.starts(with: "Attaching to ".utf8) }) { return true }
        guard 2 * lines.count >= head.count else { return false }
        // Compose pads even the longest name, whereas an application's columns have one space.
        let isPadded =
            head.count {
                $0.withUnsafeBytes { unwrap($0) != nil && $0[...].before("|").ends("  ") }
            } == lines.count
        let hasReplicas = lines.contains { $0.labels["container"] != $0.labels["compose_service"] }
        if hasReplicas { return isPadded || isOfTool(lines, among: head) }
        // A logger may pad its name too: `shop  | INFO | …`
        let hasFurtherColumn = lines.contains { line in
            line.text.withUnsafeBytes { text in
                text[...].cut(at: " |").flatMap { LogLevel.named($0.before.trimmed.buffer) } != nil
            }
        }
        let names = lines.compactMap { $0.labels["container"] }
        return isPadded && !hasFurtherColumn && names.allSatisfy { $0 == $0.lowercased() }
    }

    /// Whether the text behind a time, and perhaps a stream, is a line in its own right.
    private func isOfTool(_ lines: [ExportedLine], among head: [[UInt8]]) -> Bool {
        // Lines with a time in another precision are no continuations.
        let stampedCount = head.count {
            $0.withUnsafeBytes { TimeText.iso($0[...].before(" ").buffer) } != nil
        }
        if stampedCount > lines.count + 1 && columns[0] == .time { return false }
        let streams = lines.compactMap { $0.metadata["log_stream"] }
        if !streams.isEmpty {
            // The short format has neither a zone nor a stream.
            let hasZone = head[0].prefix { $0 != 0x20 }.contains(UInt8(ascii: "+"))
            if columns[0] == .time && !hasZone { return false }
            if streams.allSatisfy({ Self.isNamedByAWS($0) && $0.contains("/") }) { return true }
            if lines.allSatisfy(Self.beginsWithSyslogTag) { return false }
            if streams.allSatisfy(Self.isNamedByAWS) { return true }
            if streams.contains(where: { $0.allSatisfy { !$0.isLetter } })
                || Set(streams).count > lines.count / 2 + 1
            {
                return false
            }
            // A word of the application's own is no stream, if no line shows more behind it.
            return columns[0] == .time && 2 * lines.count(where: Self.standsAlone) >= lines.count
        }
        return 2 * lines.count(where: Self.standsAlone) >= lines.count
            || lines.contains {
                $0.text.withUnsafeBytes { LambdaBoundary($0) != nil || Self.isFrame($0) }
            }
    }

    /// The names of Lambda's, ECS's and EC2's streams have an ID.
    private static func isNamedByAWS(_ stream: String) -> Bool {
        stream.reversed().prefix(while: \.isHexDigit).count >= 16
            && stream.contains { "/-".contains($0) }
    }

    private static func beginsWithSyslogTag(_ line: ExportedLine) -> Bool {
        line.text.prefix { $0 != 0x20 }.last == UInt8(ascii: ":")
    }

    private static func standsAlone(_ line: ExportedLine) -> Bool {
        line.text.withUnsafeBytes { text in
            var reader = EntryLineReader()
            return reader.read(text) { line, text, _ in
                line.header.hasTime || line.header.syntax == .json || LambdaBoundary(text) != nil
                    || line.kind != .other && line.kind != .possibleHeader
            }
        }
    }

    private static func isFrame(_ text: UnsafeRawBufferPointer) -> Bool {
        TraceEvidence.isFrame(text, kind: TraceLine(text))
    }
}
