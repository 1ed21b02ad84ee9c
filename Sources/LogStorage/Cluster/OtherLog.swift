import LogModel

/// The lines of another server that are in its log and in no segment, as far as this one has asked.
struct OtherLog: Sendable {
    /// What others have of one push.
    typealias Record = WALRecord

    /// As a head of our own: queries read it like one.
    private(set) var head = Head(generation: 0, lastLog: 0)
    /// What the head is made of, to make it anew when segments have a part of it.
    private var pieces: [LogPiece] = []
    private var pieceBytes = 0
    /// Behind all that was read, in segments or not.
    private(set) var end = LogPlace(number: 0, length: 0)

    /// What it takes in memory.
    var bytes: Int { head.memoryBytes + pieceBytes }

    static func records(of piece: LogPiece, node: UInt64) throws(StorageError) -> [Record] {
        do throws(FormatError) { return try WALReplay.records(piece.records) } catch {
            throw StorageError(.corrupt, "file \(piece.end.number) of the log of node \(node) is damaged: \(error)")
        }
    }

    /// - Parameter records: those of the piece.
    mutating func append(_ piece: LogPiece, _ records: [Record], now: Timestamp) {
        for record in records { head.insert(record.entries, tenant: record.tenant, now: now) }
        pieces.append(piece)
        pieceBytes += piece.records.count
        pass(piece.end)
    }

    /// Nothing before this place is to be asked for again.
    mutating func pass(_ place: LogPlace) { end = max(end, place) }

    /// What is left of it when segments have the files up to this one.
    func left(behind file: UInt64, now: Timestamp) -> OtherLog {
        if !pieces.contains(where: { $0.end.number <= file }) { return self }
        var left = OtherLog()
        left.end = end
        for piece in pieces where piece.end.number > file {
            // They were read before.
            guard let records = try? Self.records(of: piece, node: 0) else { return self }
            left.append(piece, records, now: now)
        }
        return left
    }
}
