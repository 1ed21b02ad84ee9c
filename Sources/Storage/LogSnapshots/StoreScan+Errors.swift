import LogModel
import LogScan
import LogSegments

extension StoreScan {
    /// Replaces the rows of a stream in a segment by its indexed errors, unless some of them are
    /// copies of an earlier segment's.
    mutating func takeErrorIndexes(
        where accepts: (Labels, TimeRange) -> Bool
    ) throws(StorageError) {
        try duplicates.findAll()
        try cache.errors.forEach(of: Array(plan.segments.prefix(plan.storedCount))) {
            (source, index) throws(StorageError) in
            if indexMemory.bytes > request.directoryBytesMax { throw .sliceTooLarge }
            let table = readers[source].directory.streams
            var covered = [(stream: Int, time: TimeRange)?](repeating: nil, count: table.count)
            for local in 0..<table.count where numbers[source][local] >= 0 {
                let stream = Int(numbers[source][local])
                let time = time(of: stream).intersection(
                    TimeRange(first: table.firsts[local], last: table.lasts[local]))
                guard !duplicates.mayRepeat(stream, in: source), accepts(streams[stream], time)
                else { continue }
                covered[local] = (stream, time)
                numbers[source][local] = -1
                planning.linesProcessed += Int(table.rows[local])
            }
            try StorageError.underBudget { [indexMemory] () throws(BudgetError) in
                try indexMemory.reserve(index.memoryBytes)
            }
            indexedErrors.append(
                index.selecting { covered.indices.contains($0) ? covered[$0] : nil })
        }
    }
}
