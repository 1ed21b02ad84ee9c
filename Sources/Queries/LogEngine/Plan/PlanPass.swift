/// The optimizations of a query, in the order in which they are applied. Any subset gives the same result; plain mode uses none.
public enum PlanPass: String, Sendable, CaseIterable {
    /// Removes filters that every row passes, such as `|~ ".*"`.
    case removeNoOps = "remove-no-ops"
    /// Removes stages whose output nothing reads.
    case removeUnread = "remove-unread"
    /// Moves label filters before the stages that they do not depend on.
    case reorderFilters = "reorder-filters"
    /// Lets storage decide the leading line filters.
    case pushLineFilters = "push-line-filters"
    /// Lets storage decide filters on structured metadata.
    case pushMetadataFilters = "push-metadata-filters"
    /// Lets storage decide filters on parsed fields from their columns.
    case pushFieldFilters = "push-field-filters"
    /// Reads and extracts only the lines, metadata and fields that are used.
    case pushProjection = "push-projection"
    /// Runs the stages once for all rows that agree in the values they read.
    case evaluatePerValue = "evaluate-per-value"
    /// Finds the rows within the limit from their timestamps, where no stage filters.
    case pushLimit = "push-limit"
    /// Aggregates rows directly into the groups of the result, and drops groups that cannot be in it.
    case pushAggregation = "push-aggregation"
    /// Takes counts from the indexes and summaries of segments. Percentiles of outcomes may differ by 2 %.
    case countFromIndex = "count-from-index"
    /// Reuses the parts of an earlier result that cannot have changed.
    case cacheResults = "cache-results"
    /// Groups rows before `label_replace` and scaling, where an aggregation follows.
    case pushGrouping = "push-grouping"

    static func passes(plain: Bool) -> Set<PlanPass> { plain ? [] : Set(allCases) }
}
