/// What a ``DistinctEvaluator`` has to find.
enum DistinctGoal: Equatable, Sendable {
    /// Only the values of one field, without the empty one.
    case values
    /// The ``EntryID`` of each first row. With a limit, only so many have to be right, the first in time.
    case entries(limit: Int?)
}
