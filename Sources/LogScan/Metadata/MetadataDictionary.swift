import LogModel

/// Encoded metadata per row to distinct sets and codes, as a batch holds them.
public enum MetadataDictionary {
    /// Rows outside the selection get the empty set.
    ///
    /// - Parameter names: those that are looked at; nil: all.
    public static func fill(_ batch: inout LogBatch, ends: [UInt32], bytes: [UInt8], names: Set<String>?) throws(StorageError) {
        batch.metadataSets = [[]]
        batch.metadataCodes = []
        if ends.isEmpty { return }
        do throws(FormatError) {
            let wanted = names.map { $0.map { Array($0.utf8) } }
            var sets = NumberedTexts()
            _ = sets.number(of: UnsafeRawBufferPointer(start: nil, count: 0))
            var set: [UInt8] = []
            batch.metadataCodes = Array(repeating: 0, count: ends.count)
            func code(of pairs: UnsafeRawBufferPointer) throws(FormatError) -> UInt32 {
                let (number, isNew) = sets.number(of: pairs)
                if isNew { batch.metadataSets.append(try MetadataCodec.decode(pairs)) }
                return UInt32(number)
            }
            try bytes.withBytes { (bytes) throws(FormatError) in
                for row in (batch.selection ?? RowLists.all(ends.indices)).lazy.map({ Int($0) }) {
                    let pairs = UnsafeRawBufferPointer(rebasing: bytes[(row == 0 ? 0 : Int(ends[row - 1]))..<Int(ends[row])])
                    guard let wanted else {
                        batch.metadataCodes[row] = try code(of: pairs)
                        continue
                    }
                    set.removeAll(keepingCapacity: true)
                    try append(pairs, wanted, to: &set)
                    batch.metadataCodes[row] = try set.withBytes(code)
                }
            }
        } catch { throw StorageError(.corrupt, "structured metadata in the head: \(error)") }
    }

    /// Keeps only these names, and merges the sets that then are equal.
    public static func narrow(_ batch: inout LogBatch, to names: Set<String>) {
        var (sets, numbers) = ([[Label]()], [Labels(): UInt32(0)])
        let codes = batch.metadataSets.map { set in
            let kept = set.filter { names.contains($0.name) }
            let key = Labels(sortedUnchecked: kept)
            if let known = numbers[key] { return known }
            numbers[key] = UInt32(sets.count)
            sets.append(kept)
            return UInt32(sets.count - 1)
        }
        if sets.count == codes.count && sets == batch.metadataSets { return }
        (batch.metadataSets, batch.metadataCodes) = (sets, sets.count == 1 ? [] : batch.metadataCodes.map { codes[Int($0)] })
    }

    private static func append(_ pairs: UnsafeRawBufferPointer, _ wanted: [[UInt8]], to set: inout [UInt8]) throws(FormatError) {
        var reader = ByteReader(pairs)
        while !reader.atEnd {
            let start = reader.offset
            let name = try reader.bytes(count: reader.varintCount())
            _ = try reader.bytes(count: reader.varintCount())
            if wanted.contains(where: { $0.count == name.count && name.elementsEqual($0) }) {
                set.append(contentsOf: pairs[start..<reader.offset])
            }
        }
    }
}
