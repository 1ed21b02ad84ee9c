import LogModel
import Synchronization

/// How many samples a quantile keeps as they are. They are counted for all workers together: the answer must not depend on who read which block.
final class ExactSamples: Sendable {
    private static let perThread = 1 << 20
    /// What a sample takes, and room for the rest of the query.
    private static let sampleBytes = 64

    let countMax: Int
    /// Once there are more, a worker keeps so many.
    let share: Int
    /// What fits a small query memory. It applies only to few groups, since many are divided into passes instead.
    private let fittingCount: Int
    private let taken = Atomic(0)
    private let hasManyGroups = Atomic(false)
    private let isExceeded = Atomic(false)

    init(_ context: QueryContext, countMax given: Int? = nil) {
        let (threads, memory) = (max(1, context.parallelism), context.budget.memoryLimit)
        let fitting = memory > 0 ? memory / Self.sampleBytes : .max
        countMax = given ?? max(Self.perThread, min(threads * Self.perThread, fitting))
        fittingCount = min(countMax, fitting)
        share = fittingCount / threads
    }

    /// Counts some that a worker has taken.
    func areTooMany(with count: Int, groups: Int) -> Bool { areTooMany(taken.add(count, ordering: .relaxed).newValue, groups: groups) }

    /// Once it is true, it stays so.
    func areTooMany(_ total: Int, groups: Int) -> Bool {
        if groups >= RangePartial.dividedGroupsMin { hasManyGroups.store(true, ordering: .relaxed) }
        if total > (hasManyGroups.load(ordering: .relaxed) ? countMax : fittingCount) { isExceeded.store(true, ordering: .relaxed) }
        return isExceeded.load(ordering: .relaxed)
    }
}
