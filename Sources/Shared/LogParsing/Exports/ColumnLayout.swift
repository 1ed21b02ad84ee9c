import LineReading
import LogModel

/// The columns that a tool prints before each line: who wrote it, and when.
struct ColumnLayout: Equatable, Sendable {
    enum Column: Sendable {
        /// `web-1  | ` of Docker Compose, Swarm and pm2.
        case container
        /// `[pod/web-7d4b9/app] ` of `kubectl logs --prefix`.
        case pod
        /// The name of a log stream of CloudWatch.
        case logStream
        case time
    }

    let columns: [Column]

    /// Longer layouts come first, since a shorter one also fits their lines.
    private static let candidates: [[Column]] = [
        [.container, .time], [.container], [.pod, .time], [.pod], [.time, .logStream],
        [.logStream, .time], [.time],
    ]
    private static let nameBytesMax = 512
    /// `2026-08-20T10:00:05`
    private static let secondBytes = 19
    private static let nanosecondDigits = 9

    private init(_ columns: [Column]) { self.columns = columns }

    /// Returns nil unless the lines show that the columns are not the application's own.
    ///
    /// - Parameter head: without blank lines.
    init?(head: [[UInt8]]) {
        guard let found = Self.candidates.lazy.map(Self.init).first(where: { $0.fits(head) }) else {
            return nil
        }
        self = found
    }

    /// Whether a line without the columns continues the line before, as in an event of CloudWatch.
    var hasContinuations: Bool { !columns.contains(.container) && !columns.contains(.pod) }

    var withoutLastColumn: ColumnLayout { ColumnLayout(columns.dropLast()) }

    /// Returns nil if the line lacks a column.
    func unwrap(_ line: UnsafeRawBufferPointer) -> ExportedLine? {
        var rest = line[...]
        var result = ExportedLine([])
        for column in columns {
            guard Self.take(column, from: &rest, into: &result) else { return nil }
        }
        result.text = Array(rest.buffer)
        return result
    }

    private static func take(
        _ column: Column, from rest: inout LineText, into line: inout ExportedLine
    ) -> Bool {
        if column == .container {
            guard let name = popContainer(from: &rest) else { return false }
            // pm2 prints the number of the process first.
            line.name(container: string(name.afterLast { $0 == UInt8(ascii: "|") }))
            return true
        }
        let word = rest.prefix(nameBytesMax).prefix { $0 != 0x20 }
        rest = rest[word.endIndex...].dropFirst()
        switch column {
        case .pod:
            let parts = word.dropFirst().dropLast().split(separator: UInt8(ascii: "/"))
            guard word.begins("[pod/"), word.ends("]"), parts.count == 3 else { return false }
            line.labels.set("pod", parts[1])
            line.labels.set("container", parts[2])
        case .logStream:
            guard let first = word.first, Bytes.isNameByte(first) || first.isOne(of: "/"),
                !word.ends(":"),
                LogLevel.named(word.buffer) == nil
            else { return false }
            line.name(logStream: string(word))
        case .time, .container:
            guard isToolsTime(word), let time = TimeText.iso(word.buffer) else { return false }
            line.time = time
        }
        return true
    }

    /// Docker and Kubernetes print nanoseconds. AWS's tools print UTC, in seconds or with
    /// milliseconds padded to six digits.
    private static func isToolsTime(_ word: LineText) -> Bool {
        guard word.count >= secondBytes, word.dropFirst(10).begins("T") else { return false }
        let rest = word.dropFirst(secondBytes)
        let fraction =
            rest.begins(".") ? rest.dropFirst().prefix(while: Bytes.isDigit) : rest.prefix(0)
        if fraction.count == nanosecondDigits { return true }
        let zone = rest[fraction.endIndex...]
        return (fraction.isEmpty || fraction.count == 6 && fraction.ends("000"))
            && (zone.isEmpty || zone.equals("+00:00"))
    }

    private static func popContainer(from rest: inout LineText) -> LineText? {
        let start = withoutColors(rest)
        let name = start.prefix(nameBytesMax).prefix {
            Bytes.isNameByte($0) || $0.isOne(of: "-.|@")
        }
        let gap = start[name.endIndex...].prefix { $0 == 0x20 }
        var after = start[gap.endIndex...]
        guard name.contains(where: \.isLowercase), !gap.isEmpty, after.begins("|"), !name.ends("|"),
            LogLevel.named(name.buffer) == nil
        else { return nil }
        // The color ends before or after the space that follows the bar.
        after = withoutReset(after.dropFirst())
        guard after.isEmpty || after.begins(" ") else { return nil }
        let isColored = start.startIndex > rest.startIndex && after.startIndex == gap.endIndex + 1
        rest = isColored ? withoutReset(after.dropFirst()) : after.dropFirst()
        return name
    }

    private static func withoutColors(_ text: LineText) -> LineText {
        var rest = text
        while rest.begins("\u{1B}["), let (_, after) = rest.prefix(16).cut(at: "m") {
            rest = rest[after.startIndex...]
        }
        return rest
    }

    private static func withoutReset(_ text: LineText) -> LineText {
        text.begins("\u{1B}[0m") ? text.dropFirst(4) : text
    }

    private static func string(_ text: LineText) -> String { String(decoding: text, as: UTF8.self) }
}
