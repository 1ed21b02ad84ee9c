import Synchronization

/// How many samples a quantile keeps as they are. They are counted for all workers together: the answer must not depend on who read which block.
final class ExactSamples: Sendable {
    private static let perThread = 1 << 20
    /// What a sample takes, and room for the rest of the query.
    private static let sampleBytes = 64

    let countMax: Int
    /// Once there are more, a worker keeps so many.
    let share: Int
    private let taken = Atomic(0)

    init(_ context: QueryContext, countMax given: Int? = nil) {
        let (threads, memory) = (max(1, context.parallelism), context.limits.memoryBytes)
        countMax = given ?? max(Self.perThread, min(threads * Self.perThread, memory > 0 ? memory / Self.sampleBytes : .max))
        share = countMax / threads
    }

    /// Counts some that a worker has taken.
    func areTooMany(with count: Int) -> Bool { taken.add(count, ordering: .relaxed).newValue > countMax }
}
