import LogColumns
import LogModel
import LogScan
import Synchronization

/// The tables of ``SegmentDirectory/counts``, by their index there.
extension SegmentReader {
    /// The range that ``countTable(_:_:)`` would read.
    public func unloadedCounts(_ table: Int) -> Range<Int> {
        knownCounts.withLock { $0[table] == nil } ? directory.counts[table].stored.range : 0..<0
    }

    public func countTable(_ number: Int, _ scratch: Scratch) throws(StorageError) -> CountTable {
        if let table = knownCounts.withLock({ $0[number] }) { return table }
        let counts = directory.counts[number]
        let memoryBytes = directory.memoryBytes(of: counts)
        let table = try reading("counts", bytes: memoryBytes) {
            let bytes = Array(try unpack(counts.stored, scratch))
            return try CountTable(bytes, counts.layout, blocks: directory.blocks.count)
        }
        let earlier = knownCounts.withLock { $0.updateValue(table, forKey: number) }
        if earlier != nil { memory?.release(memoryBytes) }
        return table
    }

    /// Returns for each template of a block whether its rows pass tests of text; nil unless the
    /// block's index decides that for all.
    public func templates(passing predicate: RowPredicate, in number: Int, _ scratch: Scratch)
        throws(StorageError) -> [Bool]?
    {
        let filters = SegmentFilters(self, block: number, scratch: scratch)
        var passing: [Bool]?
        try decoding(number) {
            let index = try index(scratch)
            let proof = try index.proof(number, filters: filters, for: scratch)
            passing = try proof?.templates(passing: predicate) { factors in
                var pruner = BlockPruner(
                    block: number, scope: NameScope(),
                    hasSearchedMetadata: hasSearchedMetadata(number), filters: filters,
                    scratch: scratch, index: { index })
                return try pruner.ruledOut(by: .leaf(.metadataValue(factors))) == nil
            }
        }
        try filters.check()
        return passing
    }

    /// Appends the totals of a block; false: the table cannot tell them, and they are incomplete.
    ///
    /// - Parameter passing: by template, whether its rows count; nil: all do.
    public func sum(
        _ number: Int, in table: CountTable, passing: [Bool]? = nil,
        into totals: inout [CountTable.Total],
        pane: (_ run: Int, Timestamp) -> CountRequest.Pane
    ) throws(StorageError) -> Bool {
        var isComplete = false
        try decoding(number) {
            let block = directory.blocks[number]
            isComplete = try table.sum(
                block, number: number, passing: passing, into: &totals, pane: pane)
        }
        return isComplete
    }

    /// Decodes all tables.
    func verifyCounts(_ scratch: Scratch) throws(StorageError) {
        var totals: [CountTable.Total] = []
        for number in directory.counts.indices {
            let table = try countTable(number, scratch)
            for block in directory.blocks.indices {
                _ = try sum(block, in: table, into: &totals) { _, _ in (nil, .max) }
            }
        }
    }
}
