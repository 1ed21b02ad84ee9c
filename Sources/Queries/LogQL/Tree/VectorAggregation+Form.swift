extension VectorAggregation.Operation {
    /// What may be written with an aggregation.
    struct Form {
        /// How many series it leaves.
        var takesParameter = false
        /// Why `by (…)` may not follow, in Loki's words; nil: it may.
        var groupingFault: String?
    }

    var form: Form {
        switch self {
        case .sum, .avg, .min, .max, .count, .stddev, .stdvar: Form()
        case .topk, .bottomk: Form(takesParameter: true)
        case .approxTopk: Form(takesParameter: true, groupingFault: "grouping not allowed for \(rawValue) aggregation")
        case .sort, .sortDesc: Form(groupingFault: "sort and sort_desc doesn't allow grouping by ")
        }
    }
}
