import LogCatalog
import LogHead
import LogModel
import LogRetention
import LogScan
import LogSegments
import LogStorage

/// Lists of streams and labels. Segments are visited one at a time, so only the result has to fit into memory.
extension StoreSnapshot {
    public func streams(matching: LabelMatching?, in time: TimeRange) throws(StorageError) -> [Labels] {
        var found = DistinctStreams()
        try forEachTable(matching, time) { (table, selected) throws(BudgetError) in
            for stream in selected { try found.insert(table.labels(Int(stream))) }
        }
        try forEachHeadStream(matching, time) { labels throws(BudgetError) in try found.insert(labels) }
        return try StorageError.underBudget { () throws(BudgetError) in try found.sorted() }
    }

    public func collectLabels(into found: inout DistinctLabels, matching: LabelMatching?, in time: TimeRange) throws(StorageError) {
        try forEachTable(matching, time) { (table, selected) throws(BudgetError) in
            var names = 0..<table.names.count
            if case .values(let name) = found.scope {
                guard let position = table.names.position(of: name) else { return }
                names = position..<position + 1
            }
            let wantsValues = found.scope != .names
            var isUsed = [Bool](repeating: false, count: table.values.count)
            for column in table.dense where names.contains(column.name) {
                let start = Int(table.valueStarts[column.name]) - 1
                for stream in selected where column.codes[Int(stream)] > 0 {
                    isUsed[start + Int(column.codes[Int(stream)])] = true
                    if !wantsValues { break }
                }
            }
            var next = 0
            for label in table.rare {
                while next < selected.count && selected[next] < label.stream { next += 1 }
                if next < selected.count && selected[next] == label.stream {
                    isUsed[Int(table.valueStarts[Int(label.name)] + label.code) - 1] = true
                }
            }
            for name in names {
                for value in table.valueRange(name) where isUsed[value] {
                    try table.names.bytes.withBytes { nameBytes throws(BudgetError) in
                        try table.values.bytes.withBytes { valueBytes throws(BudgetError) in
                            try found.insert(
                                name: UnsafeRawBufferPointer(rebasing: nameBytes[table.names.range(name)]),
                                value: UnsafeRawBufferPointer(rebasing: valueBytes[table.values.range(value)]))
                        }
                    }
                    if !wantsValues { break }
                }
            }
        }
        try forEachHeadStream(matching, time) { labels throws(BudgetError) in try found.insert(labels) }
    }

    /// Calls `body` with the table of each segment or summarized day, and its streams that match and have not expired, ascending.
    private func forEachTable(
        _ matching: LabelMatching?, _ time: TimeRange, _ body: (StreamTable, [UInt32]) throws(BudgetError) -> Void
    ) throws(StorageError) {
        try view.gaps.check(time)
        func visit(_ table: StreamTable) throws(StorageError) {
            let marks = table.select(matching)
            let keptSince = view.horizon.isOff ? .min : view.horizon.lastStart
            let selected = (0..<UInt32(table.count)).filter { number in
                let (stream, last) = (Int(number), table.lasts[Int(number)])
                return marks?[stream] != false && time.overlaps(first: table.firsts[stream], last: last)
                    && (last >= keptSince || !view.horizon.hasExpired(table.labels(stream), last: last))
            }
            try StorageError.underBudget { () throws(BudgetError) in
                try Budget.check()
                try body(table, selected)
            }
        }
        // A summary has only the first and last time of a stream in its day.
        let days = view.stored.days.filter { time.contains($0.first) && time.contains($0.last) && UTCDay.end($0.number) <= view.now }
        let wanted = view.stored.objects.scheduler == nil ? [] : days.compactMap { DerivedObject(labelSummaryOf: $0) }
        var summarized = Set<DerivedObject.Kind>()
        try view.cache.derived.forEach(of: wanted, in: view.stored.objects) { (number, contents) throws(StorageError) in
            guard case .labelSummary(let table, _) = contents else { return }
            try visit(table)
            summarized.insert(wanted[number].kind)
        }
        var rest = view.stored
        rest.days.removeAll { summarized.contains(.labelSummary(day: $0.number)) }
        let segments = rest.days.records(in: time).map(view.stored.live)
        try view.cache.forEachReader(of: segments) { _, reader, _ throws(StorageError) in
            try visit(reader.directory.streams)
            withExtendedLifetime(reader) {}
        }
    }

    private func forEachHeadStream(
        _ matching: LabelMatching?, _ time: TimeRange, _ body: (Labels) throws(BudgetError) -> Void
    ) throws(StorageError) {
        try StorageError.underBudget { () throws(BudgetError) in
            for stream in view.heads.lazy.flatMap(\.streams)
            where time.overlaps(first: stream.first, last: stream.last) && matching?.matches(stream.labels) != false {
                if !view.horizon.hasExpired(stream.labels, last: stream.last) { try body(stream.labels) }
            }
            try Budget.check()
        }
    }
}
