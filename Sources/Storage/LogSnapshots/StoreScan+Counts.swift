import LogModel
import LogScan
import LogSegments
import ObjectStores

extension StoreScan {
    /// The counts of so many segments are requested from a bucket at once.
    private static let countsAhead = 256
    /// The same with their indexes, which are far larger.
    private static let indexesAhead = 32

    func count(_ demand: CountRequest, _ take: (CountedRows) throws -> Void) throws -> [Bool] {
        try count(demand, among: Array(units.indices), take)
    }

    func count(
        _ demand: CountRequest, among wanted: [Int], _ take: (CountedRows) throws -> Void
    ) throws -> [Bool] {
        var isCounted = [Bool](repeating: false, count: units.count)
        if request.isPlain { return isCounted }
        try duplicates.findAll()
        var counter = BlockCounter(self, demand)
        var tasks = [[BlockCounter.Task]](repeating: [], count: readers.count)
        for unit in wanted {
            if let task = counter.task(for: unit) { tasks[task.source].append(task) }
        }
        let ahead = demand.textFilter == nil ? Self.countsAhead : Self.indexesAhead
        for start in stride(from: 0, to: readers.count, by: ahead) {
            let sources = readers.indices.dropFirst(start).prefix(ahead)
            let held = sources.filter { readers[$0].remote != nil }.map { source in
                let tables = Set(tasks[source].compactMap(\.table))
                let reader = readers[source]
                let counts = reader.prefetch(tables.map(reader.unloadedCounts))
                if demand.textFilter == nil || tables.isEmpty { return counts }
                return counts + reader.prefetchIndex(for: request)
            }
            defer { withExtendedLifetime(held) {} }
            for source in sources {
                try StorageError.underBudget(Budget.check)
                for task in tasks[source] {
                    isCounted[task.unit] = try counter.count(task)
                    if counter.isFull { try take(counter.drain()) }
                }
            }
        }
        try take(counter.drain())
        return isCounted
    }
}
