/// Tells a delete request that is stuck from one that takes long. It is judged only between attempts, however long each of them runs.
struct DeleteProgress: Sendable {
    /// Monotonic times.
    private var failingSince: Int64?
    private var purging: (objects: Set<UInt64>, since: Int64)?
    private(set) var isOverdue = false

    /// Records an attempt that has ended with an error.
    mutating func fail(now: Int64, patience: Int64) {
        let since = failingSince ?? now
        failingSince = since
        isOverdue = isOverdue || now - since > patience
    }

    /// Records an attempt after which only the deletion of these objects is missing.
    mutating func wait(for objects: Set<UInt64>, now: Int64, patience: Int64) {
        let since = purging.flatMap { $0.objects == objects ? $0.since : nil } ?? now
        failingSince = nil
        purging = (objects, since)
        isOverdue = now - since > patience
    }
}
