import LogCatalog
import LogColumns
import LogHead
import LogModel
import LogScan

extension StoreScan {
    /// Removes the unflushed rows that fail a conjunct other than a line filter, and returns their
    /// number.
    ///
    /// - Parameter runs: those that the batch has, in its order.
    func prune(_ batch: inout LogBatch, of runs: [HeadColumns.Run], in head: HeadColumns)
        throws(StorageError) -> Int
    {
        guard !ignoresPredicate, !request.isPlain, !head.isDigested,
            batch.selection?.isEmpty != true,
            request.conditions.count < request.predicate.conjuncts.count
        else { return 0 }
        let metadata = HeadMetadata(of: runs, in: head)
        let selected = RowBits(batch.selection, count: batch.count)
        var passing = selected
        let byClass = Dictionary(grouping: batch.runs) { classes.number(of: $0.stream) }
        for (streamClass, own) in byClass {
            let request = classes.requests[streamClass]
            let conjuncts = request.predicate.current.conjuncts.filter { $0.lineCondition == nil }
            var rows = selected
            if byClass.count > 1 {
                let listed = own.flatMap { RowLists.all($0.rows) }
                rows.formIntersection(RowBits(listed, count: batch.count))
            }
            do {
                var search = WholeLineSearch(
                    batch, metadata: try metadata.source(for: request, hints))
                passing.subtract(rows.without(try search.rows(passing: conjuncts, among: rows)))
            } catch { throw StorageError(wrapping: error) }
        }
        if passing == selected { return 0 }
        batch.selection = passing.rows
        if case .listed(let open) = batch.openRows {
            let left = RowLists.intersection(passing.rows, open)
            batch.openRows = left.isEmpty ? .none : .listed(left)
        }
        return selected.population - passing.population
    }
}
