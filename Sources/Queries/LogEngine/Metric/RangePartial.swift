import LogModel

/// What some of the rows of a range aggregation come to. The partial results of workers, time slices and peers merge in any order.
///
/// When its groups outgrow `bytesMax`, it drops half of them by their hashes. The caller evaluates those in another pass over the rows.
struct RangePartial: Sendable {
    /// Fewer groups are never divided: what is large then is a single group.
    static let dividedGroupsMin = 1 << 10
    /// The memory of encoded groups is reserved after so many.
    private static let groupsPerCheck = 8

    private(set) var groups: GroupTable
    /// The hashes of the labels of the groups that it keeps.
    private(set) var hashes: ClosedRange<UInt64>
    private let bytesMax: Int
    /// The memory that is reserved for the groups.
    private(set) var reserved = 0
    /// Rows that have passed the pipeline.
    var rows = 0

    /// - Parameter groups: an empty table.
    init(_ groups: GroupTable, hashes: ClosedRange<UInt64> = .min ... .max, bytesMax: Int = .max) {
        self.groups = groups
        self.hashes = hashes
        self.bytesMax = bytesMax
    }

    /// The hashes for the next pass, as many as in this one; nil after the last pass.
    var nextHashes: ClosedRange<UInt64>? {
        guard hashes.upperBound < .max else { return nil }
        let start = hashes.upperBound + 1
        return start...start + min(hashes.upperBound - hashes.lowerBound, .max - start)
    }

    /// - Parameter other: its memory is not reserved.
    mutating func merge(_ other: GroupTable, _ context: QueryContext) throws(QueryError) {
        groups.merge(other, hashes: hashes)
        try settle(context)
    }

    /// Merges encoded groups up to the end of the reader, unless they belong to another pass.
    mutating func merge(_ reader: inout ByteReader, _ mapping: PaneMapping = PaneMapping(), _ context: QueryContext) throws(QueryError) {
        while !reader.atEnd {
            do throws(FormatError) {
                for _ in 0..<Self.groupsPerCheck where !reader.atEnd { try groups.mergeGroup(&reader, hashes: hashes, mapping) }
            } catch { throw QueryError(.internal, "invalid partial result: \(error)") }
            try context.check()
            try settle(context)
        }
    }

    mutating func merge(encoded: [UInt8], _ mapping: PaneMapping, _ context: QueryContext) throws(QueryError) {
        try encoded.withBytes { (bytes) throws(QueryError) in
            var reader = ByteReader(bytes)
            try merge(&reader, mapping, context)
        }
    }

    mutating func compact(_ context: QueryContext) throws(QueryError) {
        try groups.compact(context)
        try settle(context)
    }

    private mutating func settle(_ context: QueryContext) throws(QueryError) {
        while groups.byteCount > bytesMax && groups.count >= Self.dividedGroupsMin && hashes.lowerBound < hashes.upperBound {
            hashes = hashes.lowerBound...hashes.lowerBound + (hashes.upperBound - hashes.lowerBound) / 2
            let all = groups.removeAll()
            try context.withScratch(all.byteCount / 2) { groups.merge(all, hashes: hashes) }
        }
        try context.reserve(groups, held: &reserved)
    }
}

extension QueryContext {
    /// Changes the memory that is `held` for a table to what it needs now, and `spare` more bytes.
    func reserve(_ groups: borrowing GroupTable, held: inout Int, spare: Int = 0) throws(QueryError) {
        if groups.isOverfull { throw QueryError(.limit, "the groups of the query take more than 1 GiB: group by fewer labels") }
        try reserve(groups.byteCount + spare - held)
        held = groups.byteCount + spare
    }

    /// The memory for the groups of one pass. The rest is for the workers' tables, and for what the groups are reduced to.
    var groupBytesMax: Int { budget.memoryShare(0.5, atMost: 1 << 30) }
}
