/// A position in the result of a log query: `TIME` is before the entries of that timestamp, `TIME.ID` after that entry, in either direction.
public struct EntryCursor: Sendable, Equatable, CustomStringConvertible {
    public var time: Timestamp
    /// See ``ResultEntry/id``.
    public var id: UInt64?
    /// How many entries of the query precede it in its stream and timestamp, to notice when their order has changed.
    public var rank: Int?

    public init(time: Timestamp, id: UInt64? = nil, rank: Int? = nil) { (self.time, self.id, self.rank) = (time, id, rank) }

    public init?(_ text: String) {
        let parts = text.split(separator: ".", omittingEmptySubsequences: false)
        guard parts.count <= 3, let time = Timestamp(parts[0]) else { return nil }
        self.init(time: time, id: parts.count > 1 ? UInt64(parts[1], radix: 16) : nil, rank: parts.count > 2 ? Int(parts[2]) : nil)
        guard (id == nil ? 1 : rank == nil ? 2 : 3) == parts.count else { return nil }
    }

    public static func text(ofID id: UInt64) -> String {
        let digits = String(id, radix: 16)
        return String(repeating: "0", count: 16 - digits.utf8.count) + digits
    }

    public var description: String { "\(time)" + (id.map { "." + Self.text(ofID: $0) } ?? "") + (rank.map { ".\($0)" } ?? "") }
}
