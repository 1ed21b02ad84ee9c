/// Records of a server's log that were written together.
public struct LogPiece: Equatable, Sendable {
    /// Behind them.
    public var end: LogPlace
    public var records: [UInt8]

    public init(end: LogPlace, records: [UInt8]) {
        self.end = end
        self.records = records
    }
}
