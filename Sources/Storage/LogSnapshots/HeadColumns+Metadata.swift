import LogHead
import LogModel
import LogScan

extension HeadColumns {
    /// Sets the metadata of a batch that holds the rows of these runs. Rows outside its selection get none.
    ///
    /// - Parameter names: those that are looked at; nil: all.
    /// - Returns: the bytes of metadata that were read.
    func fillMetadata(of batch: inout LogBatch, from runs: [Run], names: Set<String>?) throws(StorageError) -> Int {
        batch.metadataSets = [[]]
        batch.metadataCodes = []
        batch.tagHashes = []
        guard batch.selection?.isEmpty != true, runs.contains(where: { !chunks[$0.chunk].metadataEnds.isEmpty }) else { return 0 }
        var dictionary = MetadataDictionary(names: names)
        var codes = [UInt32](repeating: 0, count: batch.count)
        var positions = (batch.selection ?? RowLists.all(0..<batch.count))[...]
        var runStart = 0
        var bytesRead = 0
        for run in runs {
            let chunk = chunks[run.chunk]
            let runEnd = runStart + run.rows.count
            try chunk.metadata.withBytes { (metadata) throws(StorageError) in
                while let position = positions.first.map({ Int($0) }), position < runEnd {
                    positions.removeFirst()
                    let range = chunk.metadataRange(run.rows.lowerBound + position - runStart)
                    codes[position] = try dictionary.code(of: UnsafeRawBufferPointer(rebasing: metadata[range]))
                    bytesRead += range.count
                }
            }
            runStart = runEnd
        }
        batch.metadataSets = dictionary.sets
        batch.metadataCodes = codes
        EntryTag.hide(in: &batch)
        return bytesRead
    }
}
