import LogScan
import LogWAL

/// A node's request for the entries that a peer has acknowledged after a place of its WAL.
public struct RowRequest: Equatable, Sendable {
    public var tenant: String
    public var demand: RowDemand
    public var after: LogPlace
    /// It also wants entries that have just been flushed.
    public var isTail = false
}

/// The response to a ``RowRequest``.
public struct RowExcerpt: Equatable, Sendable {
    /// Entries of one head.
    struct Piece: Equatable, Sendable {
        /// They are in segments once the WAL is flushed up to this file.
        var log: UInt64
        var memoryBytes: Int
        /// A ``WALRecord``.
        var record: [UInt8]
    }

    /// WAL files up to this number are in segments, and the catalog names them.
    public var flushedLog: UInt64
    /// It has all requested entries up to here that are not in those segments.
    var end: LogPlace
    var pieces: [Piece] = []
    /// For a tail: it also has the entries that are in those segments, except those of WAL files up to this number.
    var forgottenLog: UInt64?
}
