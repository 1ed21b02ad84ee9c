import LogModel

/// `{"status":"success","data":[…]}`, encoded piece by piece so that a long list is never in memory as text.
public struct ListResponse: Sendable, Sequence, IteratorProtocol {
    /// Reasons why the list may be incomplete.
    public var warnings: [String] = []
    private let count: Int
    private let hasData: Bool
    private let append: @Sendable (Int, inout [UInt8]) -> Void
    /// The next element; nil after the last piece.
    private var position: Int? = 0

    private static let pieceBytes = 64 << 10

    init(count: Int, omitsEmptyData: Bool, append: @escaping @Sendable (Int, inout [UInt8]) -> Void) {
        (self.count, hasData, self.append) = (count, count > 0 || !omitsEmptyData, append)
    }

    public mutating func next() -> [UInt8]? {
        guard var at = position else { return nil }
        var out: [UInt8] = []
        if at == 0 { out += (#"{"status":"success""# + (hasData ? #","data":["# : "")).utf8 }
        while at < count && out.count < Self.pieceBytes {
            if at > 0 { out.append(UInt8(ascii: ",")) }
            append(at, &out)
            at += 1
        }
        position = at < count ? at : nil
        if at < count { return out }
        if hasData { out.append(UInt8(ascii: "]")) }
        if !warnings.isEmpty {
            JSONText.append(",\"warnings\":", to: &out)
            JSONText.append(strings: warnings, to: &out)
        }
        JSONText.append("}\n", to: &out)
        return out
    }
}
