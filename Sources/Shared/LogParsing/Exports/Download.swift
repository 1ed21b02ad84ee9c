import LineReading
import LogModel

/// A file of CloudWatch's events: a download from the console or from Logs Insights, or what the
/// AWS CLI prints.
enum Download: Sendable {
    /// `titleLines` are the lines before its header that are not blank.
    case table(separator: UInt8, titleLines: Int)
    case json

    typealias Row = [(name: String, value: [UInt8])]

    private static let messageNames = ["message", "@message"]
    private static let timeNames = ["timestamp", "@timestamp"]
    /// These identify the row within AWS, and say nothing about the line.
    private static let internalNames = ["@ptr", "eventId", "ingestionTime", "@ingestionTime"]
    /// Further columns would exceed a server's limit of metadata.
    private static let columnsMax = 64

    /// - Parameter head: without blank lines.
    init?(head: [[UInt8]]) {
        for (index, line) in head.prefix(ExportReader.preambleLinesMax + 1).enumerated() {
            // A line in the midst of a log may quote a header.
            let isFirst = head[..<index].allSatisfy { $0.starts(with: "sep=".utf8) }
            guard isFirst || line.allSatisfy(Self.isHeaderByte),
                let separator = Self.separator(ofHeader: line)
            else { continue }
            self = .table(separator: separator, titleLines: index)
            return
        }
        let text = Array(head.joined().filter { !Bytes.isSpace($0) })
        guard text.withUnsafeBytes(Self.isJSON) else { return nil }
        self = .json
    }

    private static func separator(ofHeader line: [UInt8]) -> UInt8? {
        ",;\t".utf8.first { separator in
            let names = line.split(separator: separator).map { name in
                String(decoding: name.filter { $0 != UInt8(ascii: "\"") }, as: UTF8.self)
            }
            return names.count <= columnsMax && names.contains(where: messageNames.contains)
                && names.contains(where: timeNames.contains)
        }
    }

    private static func isHeaderByte(_ byte: UInt8) -> Bool {
        Bytes.isNameByte(byte) || byte.isOne(of: "@.-\",;\t")
    }

    /// - Parameter text: without white space.
    private static func isJSON(_ text: UnsafeRawBufferPointer) -> Bool {
        if text.has("[{") { return text.end(of: #""@message":"#) != nil }
        if text.has(#"{"events":[{"#) {
            let hasID =
                text.end(of: #""ingestionTime":"#) != nil
                || text.end(of: #""logStreamName":"#) != nil
            return hasID && text.end(of: #""message":"#) != nil
        }
        return text.has("{") && text.end(of: #""results":[[{"field":"#, before: 200) != nil
            && text.end(of: #""@message""#) != nil
    }

    /// Gives out the rows oldest first, and returns what has kept it from reading all of them.
    func read(_ text: [UInt8], _ give: (ExportedLine) -> Void) -> String? {
        var lines: [ExportedLine] = []
        func add(_ row: Row, lineNumber: Int) {
            var line = Self.line(of: row)
            line.lineNumber = lineNumber
            lines.append(line)
        }
        let problem: String?
        switch self {
        case .table(let separator, let titleLines):
            problem = text.withUnsafeBytes {
                CSVRows.read($0, separator: separator, titleLines: titleLines, add)
            }
        case .json: problem = JSONRows.read(text, add)
        }
        if Self.isNewestFirst(lines) { lines.reverse() }
        lines.forEach(give)
        // The order of the rows is then unknown too.
        guard problem == nil, !lines.contains(where: { $0.time != nil }),
            let time = lines.first?.metadata["timestamp"]
        else { return problem }
        return
            "cannot read the timestamp \(GoQuote.quoted(String(time.prefix(40)))); use the file as it was downloaded"
    }

    private static func isNewestFirst(_ lines: [ExportedLine]) -> Bool {
        let times = lines.compactMap(\.time)
        guard zip(times, times.dropFirst()).allSatisfy(>=) else { return false }
        if times.first != times.last { return true }
        // Within one millisecond, only an entry's header shows where it begins.
        let hasHeader = [lines.first, lines.last].map { line in
            line?.text.withUnsafeBytes { LineHeader($0).hasTime } == true
        }
        return hasHeader == [false, true]
            && lines.count { $0.text.withUnsafeBytes(TraceCue.isIn) } > 1
    }

    private static func line(of row: Row) -> ExportedLine {
        var line = ExportedLine([])
        // Insights names its own fields with `@`, and others may have the same names without it.
        let message = messageNames.last { name in row.contains { $0.name == name } }
        let time = timeNames.last { name in row.contains { $0.name == name } }
        for (name, value) in row where !internalNames.contains(name) {
            var text: String { String(decoding: value, as: UTF8.self) }
            if name == message {
                line.text = value.last == 0x0A ? value.dropLast() : value
            } else if name == time, let time = Self.time(value) {
                line.time = time
            } else if value.isEmpty {
                continue
            } else if name == "logStreamName" || name == "@logStream" {
                line.name(logStream: text)
            } else if name == "@log" {
                // `ACCOUNT:GROUP`
                line.labels.set("log_group", String(text.split(separator: ":").last ?? ""))
            } else if name == "@requestId" {
                line.metadata.set("request_id", value)
            } else if line.metadata.count < columnsMax {
                line.metadata.set(
                    LabelName.sanitized(name.hasPrefix("@") ? String(name.dropFirst()) : name),
                    value)
            }
        }
        return line
    }

    /// Unix milliseconds, or a time in UTC.
    private static func time(_ text: [UInt8]) -> Timestamp? {
        guard let milliseconds = Int64(String(decoding: text, as: UTF8.self)) else {
            return text.withUnsafeBytes(TimeText.iso)
        }
        return Timestamp(unixMilliseconds: milliseconds)
    }
}
