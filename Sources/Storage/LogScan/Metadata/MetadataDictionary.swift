import LogModel

/// Dictionary-encodes the metadata of rows: a batch holds the distinct sets, and a code for each row.
public struct MetadataDictionary {
    /// By code. The first is the empty set.
    public private(set) var sets: [[Label]] = [[]]
    private var encodedSets = NumberedTexts()
    /// Nil: all.
    private let names: ByteTexts?
    /// Has the bit of each name's length, modulo 64, which rules out most other names.
    private let nameLengths: UInt64
    private var keptPairs: [UInt8] = []

    /// - Parameter names: the names that the query reads; nil: all.
    public init(names: Set<String>?) {
        self.names = names?.reduce(into: ByteTexts()) { $0.append($1.utf8) }
        nameLengths = (names ?? []).reduce(0) { $0 | 1 &<< UInt64($1.utf8.count) }
        _ = encodedSets.number(of: UnsafeRawBufferPointer(start: nil, count: 0))
    }

    /// The code of the set of one row.
    public mutating func code(of pairs: UnsafeRawBufferPointer) throws(StorageError) -> UInt32 {
        do throws(FormatError) {
            guard let names else { return try add(pairs) }
            var kept = exchange(&keptPairs, with: [])
            defer { keptPairs = kept }
            kept.removeAll(keepingCapacity: true)
            try append(pairs, named: names, to: &kept)
            return kept.isEmpty ? 0 : try kept.withBytes { (kept) throws(FormatError) in try add(kept) }
        } catch { throw StorageError(.corrupt, "structured metadata in the head: \(error)") }
    }

    /// Rows outside the selection get the empty set.
    ///
    /// - Parameter names: the names that the query reads; nil: all.
    public static func fill(_ batch: inout LogBatch, ends: [UInt32], bytes: [UInt8], names: Set<String>?) throws(StorageError) {
        batch.metadataSets = [[]]
        batch.metadataCodes = []
        batch.tagHashes = []
        if ends.isEmpty { return }
        var dictionary = MetadataDictionary(names: names)
        var codes = [UInt32](repeating: 0, count: ends.count)
        try bytes.withBytes { (bytes) throws(StorageError) in
            for row in (batch.selection ?? RowLists.all(ends.indices)).lazy.map({ Int($0) }) {
                let start = row == 0 ? 0 : Int(ends[row - 1])
                codes[row] = try dictionary.code(of: UnsafeRawBufferPointer(rebasing: bytes[start..<Int(ends[row])]))
            }
        }
        batch.metadataSets = dictionary.sets
        batch.metadataCodes = codes
        EntryTag.hide(in: &batch)
    }

    /// Keeps only some names, and merges the sets that then are equal.
    public static func narrow(_ batch: inout LogBatch, to isKept: (String) -> Bool) {
        var (sets, numbers) = ([[Label]()], [Labels(): UInt32(0)])
        let codes = batch.metadataSets.map { set in
            let kept = set.filter { isKept($0.name) }
            let key = Labels(sortedUnchecked: kept)
            if let known = numbers[key] { return known }
            numbers[key] = UInt32(sets.count)
            sets.append(kept)
            return UInt32(sets.count - 1)
        }
        if sets.count == codes.count && sets == batch.metadataSets { return }
        (batch.metadataSets, batch.metadataCodes) = (sets, sets.count == 1 ? [] : batch.metadataCodes.map { codes[Int($0)] })
    }

    private mutating func add(_ pairs: UnsafeRawBufferPointer) throws(FormatError) -> UInt32 {
        let (number, isNew) = encodedSets.number(of: pairs)
        if isNew { sets.append(try MetadataCodec.decode(pairs)) }
        return UInt32(number)
    }

    private func append(_ pairs: UnsafeRawBufferPointer, named names: ByteTexts, to kept: inout [UInt8]) throws(FormatError) {
        var reader = ByteReader(pairs)
        // A row has each name once.
        var missing = names.count
        while missing > 0 && !reader.atEnd {
            let start = reader.offset
            let name = try reader.bytes(count: reader.varintCount())
            _ = try reader.bytes(count: reader.varintCount())
            guard nameLengths &>> UInt64(truncatingIfNeeded: name.count) & 1 == 1,
                (0..<names.count).contains(where: { names.withBytes($0) { ByteOrder.areEqual($0, name) } })
            else { continue }
            kept.append(contentsOf: UnsafeRawBufferPointer(rebasing: pairs[start..<reader.offset]))
            missing -= 1
        }
    }
}
