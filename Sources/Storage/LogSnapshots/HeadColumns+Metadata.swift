import LogHead
import LogModel
import LogScan

extension HeadColumns {
    /// Sets the metadata of a batch that holds the rows of these runs. Rows outside its selection get none.
    ///
    /// - Parameter names: those that are looked at; nil: all.
    func fillMetadata(of batch: inout LogBatch, from runs: [Run], names: Set<String>?) throws(StorageError) {
        batch.metadataSets = [[]]
        batch.metadataCodes = []
        batch.tagHashes = []
        guard batch.selection?.isEmpty != true, runs.contains(where: { !chunks[$0.chunk].metadataEnds.isEmpty }) else { return }
        var dictionary = MetadataDictionary(names: names)
        var codes = [UInt32](repeating: 0, count: batch.count)
        var positions = (batch.selection ?? RowLists.all(0..<batch.count))[...]
        var runStart = 0
        for run in runs {
            let chunk = chunks[run.chunk]
            let runEnd = runStart + run.rows.count
            try chunk.metadata.withBytes { (metadata) throws(StorageError) in
                var last = (pairs: UnsafeRawBufferPointer(start: nil, count: 0), code: UInt32(0))
                while let position = positions.first.map({ Int($0) }), position < runEnd {
                    positions.removeFirst()
                    let range = chunk.metadataRange(run.rows.lowerBound + position - runStart)
                    let pairs = UnsafeRawBufferPointer(rebasing: metadata[range])
                    if !ByteOrder.areEqual(pairs, last.pairs) { last = (pairs, try dictionary.code(of: pairs)) }
                    codes[position] = last.code
                }
            }
            runStart = runEnd
        }
        batch.metadataSets = dictionary.sets
        batch.metadataCodes = codes
        EntryTag.hide(in: &batch)
    }
}
