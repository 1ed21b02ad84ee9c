import LineReading
import LogModel

/// Unwraps what tools print and consoles export, so that it reads like the application's own lines.
///
/// The start of the input decides its layout. A line that lacks the envelope is passed on whole.
public struct ExportReader: Sendable {
    /// The export is incomplete or too large.
    public struct Failure: Error, CustomStringConvertible {
        public let description: String
    }

    private enum Layout {
        case columns(ColumnLines)
        case journal
        /// The newest row may come first, so all rows are held until the end.
        case download(Download)
    }

    private var layout: Layout
    private var held: [UInt8] = []
    private var isTooLarge = false
    private var lineCount = 0

    /// So many lines before the first envelope may be cut off, or be a tool's hint.
    public static let preambleLinesMax = 3
    /// CloudWatch's downloads are far smaller.
    public static let downloadBytesMax = 256 << 20

    /// Returns nil if the input is no export.
    ///
    /// - Parameter head: its first lines, or the start of a single long one.
    public init?(head: [[UInt8]]) {
        let lines = head.filter { !$0.allSatisfy(Bytes.isSpace) }
        if lines.isEmpty { return nil }
        if lines.prefix(Self.preambleLinesMax + 1).contains(where: {
            $0.withUnsafeBytes(JournalJSON.isEntry)
        }) {
            layout = .journal
        } else if let download = Download(head: lines) {
            layout = .download(download)
        } else if let columns = ColumnLayout(head: lines) {
            layout = .columns(ColumnLines(columns))
        } else {
            return nil
        }
    }

    /// Whether the metadata of its lines are the journal's fields.
    public var isOfJournal: Bool { if case .journal = layout { true } else { false } }

    /// Whether all of the input may be on one line.
    public var isDownload: Bool { if case .download = layout { true } else { false } }

    public mutating func take(_ line: UnsafeRawBufferPointer, _ give: (ExportedLine) -> Void) {
        lineCount += 1
        switch layout {
        case .columns(var lines):
            // Otherwise the lines that it holds would be copied.
            layout = .journal
            lines.take(line, number: lineCount, give)
            layout = .columns(lines)
        case .journal:
            var entry = JournalJSON.entry(line) ?? ExportedLine(line)
            entry.lineNumber = lineCount
            give(entry)
        case .download:
            isTooLarge = isTooLarge || held.count + line.count >= Self.downloadBytesMax
            if isTooLarge { return }
            held.append(contentsOf: line)
            held.append(0x0A)
        }
    }

    /// Gives out what it still holds.
    ///
    /// - Throws: after the rows that could be read.
    public mutating func end(_ give: (ExportedLine) -> Void) throws(Failure) {
        switch layout {
        case .columns(var lines):
            lines.flush(give)
            layout = .columns(lines)
        case .journal: break
        case .download(let download):
            let problem = download.read(exchange(&held, with: []), give)
            if isTooLarge {
                let limit = Self.downloadBytesMax >> 20
                throw Failure(
                    description: "the export exceeds \(limit) MiB: export a shorter time range")
            }
            if let problem {
                throw Failure(description: "the export is incomplete or invalid: \(problem)")
            }
        }
    }
}
