import LineReading
import LogModel

/// Reads a table with a header, whose quoted cells may have several lines (RFC 4180).
enum CSVRows {
    private static let quote = UInt8(ascii: "\"")

    /// Returns a problem if the text ends within a cell.
    ///
    /// - Parameters:
    ///   - text: each line of it ends with a line feed.
    ///   - titleLines: the lines before the header that are not blank, such as a spreadsheet's title
    ///     or Excel's hint at the separator. They are no rows.
    static func read(
        _ text: UnsafeRawBufferPointer, separator: UInt8, titleLines: Int,
        _ take: (Download.Row, _ lineNumber: Int) -> Void
    ) -> String? {
        var rest = text[...]
        var names: [String] = []
        var lineNumber = 1
        var skipped = 0
        while skipped < titleLines, let (line, after) = rest.cut(at: "\n") {
            if !line.allSatisfy(Bytes.isSpace) { skipped += 1 }
            rest = after
            lineNumber += 1
        }
        while !rest.isEmpty {
            let start = rest.startIndex
            let (cells, isComplete) = popRow(from: &rest, separator: separator)
            let raw = text[start..<rest.startIndex]
            if raw.trimmed.isEmpty {
                // A blank line is no row.
            } else if names.isEmpty {
                names = cells.map { String(decoding: $0, as: UTF8.self) }
            } else if cells.count == names.count || !isComplete && cells.count < names.count {
                take(Array(zip(names, cells)), lineNumber)
            } else {
                // Nothing tells which cell is the message, so all of them are.
                take([("message", Array(raw))], lineNumber)
            }
            if !isComplete { return "the quotes on line \(lineNumber) are not closed" }
            lineNumber += raw.count { $0 == 0x0A }
        }
        return nil
    }

    private static func popRow(
        from rest: inout LineText, separator: UInt8
    ) -> (cells: [[UInt8]], isComplete: Bool) {
        var cells: [[UInt8]] = []
        while true {
            var cell: [UInt8] = []
            if rest.first == quote, !popQuoted(from: &rest, into: &cell) {
                return (cells + [cell], false)
            }
            let plain = rest.prefix { $0 != separator && $0 != 0x0A }
            cell.append(contentsOf: plain.buffer)
            cells.append(cell)
            rest = rest[plain.endIndex...]
            guard rest.popFirst() == separator else { return (cells, true) }
        }
    }

    /// Returns false if the closing quote is missing.
    private static func popQuoted(from rest: inout LineText, into cell: inout [UInt8]) -> Bool {
        rest = rest.dropFirst()
        while let (before, after) = rest.cut(at: "\"") {
            cell.append(contentsOf: before.buffer)
            rest = after
            guard rest.first == quote else { return true }
            cell.append(quote)
            rest = rest.dropFirst()
        }
        cell.append(contentsOf: rest.buffer)
        rest = rest.suffix(0)
        return false
    }
}
