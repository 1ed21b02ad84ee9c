import LineReading
import LogModel

/// The stored and the pushed rows of one writer, in columns that have both.
struct WriterRows {
    /// Unwrapped, and masked alike.
    let columns: EntryColumns
    /// Ascending by time.
    let stored: ArraySlice<Int>
    /// In the order of the push.
    let pushed: ArraySlice<Int>

    func time(_ row: Int) -> Timestamp { columns.timestamps[row] }

    func text(_ row: Int) -> ArraySlice<UInt8> { columns.lines[columns.lineRange(row)] }

    func hasSeveralLines(_ row: Int) -> Bool { text(row).dropLast().contains(0x0A) }

    func isPart(_ row: Int) -> Bool { columns.withMetadata(of: row..<row + 1, LineParts.isPart) }

    /// Also true for a whole line, or the last part of one, from a sender that marks parts.
    func hasPartMarks(_ row: Int) -> Bool {
        var hasMarks = false
        columns.withMetadata(of: row..<row + 1) { metadata in
            MetadataPairs.forEach(in: metadata) { name, _ in
                hasMarks = hasMarks || LineParts.isMark(name)
            }
        }
        return hasMarks
    }

    /// Whether a row is a later part than all that an unfinished stored line has.
    func isLaterPart(_ row: Int, than stored: Int) -> Bool {
        let ordinals = [row, stored].compactMap {
            columns.withMetadata(of: $0..<$0 + 1, LineParts.lastOrdinal)
        }
        return ordinals.count == 2 && ordinals[0] > ordinals[1]
    }

    /// The bytes at the start of a row that may be the rest of a token.
    func tokenBytes(_ row: Int) -> Int {
        text(row).prefix(while: Self.isOfToken).count
    }

    static func isOfToken(_ byte: UInt8) -> Bool {
        Bytes.isNameByte(byte) || byte.isOne(of: "_-.+/=@%~")
    }

    /// Whether a row is the next part of a stored line.
    func isContinued(_ stored: Int, by row: Int) -> Bool {
        columns.withMetadata(of: stored..<stored + 1) { first in
            columns.withMetadata(of: row..<row + 1) {
                LineParts.continues(first, ofSize: text(stored).count, with: $0)
            }
        }
    }

    func isFragment(_ row: Int) -> Bool { columns.metadata(ofRow: row)["fragment"] == "true" }

    /// Returns the metadata that depends neither on the row's batch nor on the server.
    func ownMetadata(_ row: Int) -> [UInt8] {
        var own: [UInt8] = []
        columns.withMetadata(of: row..<row + 1) { metadata in
            MetadataPairs.forEach(in: metadata) { name, value in
                if Self.dependsOnBatch(name, value) || Self.serverNames.contains(name) { return }
                own.append(counted: name.buffer, and: value.buffer)
            }
        }
        return own
    }

    /// Whether another batch could give the row other metadata.
    func hasMarks(_ row: Int) -> Bool {
        var hasMarks = false
        columns.withMetadata(of: row..<row + 1) { metadata in
            MetadataPairs.forEach(in: metadata) {
                hasMarks = hasMarks || Self.dependsOnBatch($0, $1)
            }
        }
        return hasMarks
    }

    /// Whether two rows agree in what their sender has stated. The server adds a missing request.
    func haveSameMetadata(_ first: Int, _ second: Int) -> Bool {
        guard ownMetadata(first) == ownMetadata(second) else { return false }
        let requests = [first, second].compactMap { columns.metadata(ofRow: $0)["request_id"] }
        return Set(requests).count < 2
    }

    private static let serverNames = Vocabulary("detectedlevel ingestsamplerate sigynredactionid")

    private static func dependsOnBatch(_ name: LineText, _ value: LineText) -> Bool {
        name.equals("fragment") || name.equals("request_id") || LineParts.isMark(name)
            || JoinTag.isName(name.buffer) || TraceFragment.isUnfinishedLabel(name, value)
    }
}
