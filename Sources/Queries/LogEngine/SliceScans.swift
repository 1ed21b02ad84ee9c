import LogModel
import LogScan

/// The scans of a time range, one slice after the other.
///
/// Slices are cut by the catalog's estimate of what a segment needs while it is open, which is too low for labels that compress very well. If
/// the segments of a slice need twice as much, it and all later ones are cut smaller.
package struct SliceScans {
    private let context: QueryContext
    private let snapshot: any LogSnapshot
    private let order: ScanRequest.Order
    private let grain: Int64
    /// The next one is last.
    private var pending: [TimeRange]

    package init(
        _ time: TimeRange, of snapshot: any LogSnapshot, _ context: QueryContext, order: ScanRequest.Order = .oldestFirst,
        mayStopEarly: Bool = false, grain: Int64 = 1
    ) {
        (self.context, self.snapshot, self.order) = (context, snapshot, order)
        self.grain = grain
        var slicing = context.limits.slicing(mayStopEarly: mayStopEarly)
        slicing.grain = grain
        pending = slicing.slices(of: time, snapshot.extents(in: time), order: order).reversed()
    }

    /// The slices that are left.
    package var count: Int { pending.count }

    package mutating func next(_ plan: PipelinePlan, _ hints: ScanHints) throws(QueryError) -> (time: TimeRange, scan: any LogScan)? {
        if plan.passesNoRow { return nil }
        var directoryBytesMax = 2 * TimeSlicing.memoryBytesDefault
        while let slice = pending.last {
            var request = plan.request(slice, order: order)
            request.directoryBytesMax = directoryBytesMax
            let scan: any LogScan
            do throws(StorageError) { scan = try snapshot.scan(request, hints) } catch {
                guard error == .sliceTooLarge else { throw context.failure(error) }
                if !cutSmaller(slice) { directoryBytesMax = .max }
                continue
            }
            pending.removeLast()
            try context.count(scan, readsLines: hints.readsLines(for: request))
            return (slice, scan)
        }
        return nil
    }

    /// Returns false if the slice cannot be cut.
    private mutating func cutSmaller(_ slice: TimeRange) -> Bool {
        var slicing = TimeSlicing(segments: max(1, snapshot.extents(in: slice).count / 4))
        slicing.grain = grain
        let cut = pending.map { [snapshot, order] in slicing.slices(of: $0, snapshot.extents(in: $0), order: order) }
        pending = cut.flatMap { $0.reversed() }
        return cut.last?.count != 1
    }
}
