extension RangeAggregation.Operation {
    /// What may be written with an aggregation.
    public struct Form: Sendable {
        public enum Unwrap: Sendable {
            /// It counts lines or bytes only.
            case never
            case optional
            /// It has no meaning without values.
            case always
        }

        public var unwrap: Unwrap
        /// `by (…)` may follow.
        public var allowsGrouping = false
        public var takesParameter = false
    }

    public var form: Form {
        switch self {
        case .countOverTime, .bytesOverTime, .bytesRate, .newErrors: Form(unwrap: .never)
        case .rate, .absentOverTime: Form(unwrap: .optional)
        case .sumOverTime, .rateCounter: Form(unwrap: .always)
        case .avgOverTime, .minOverTime, .maxOverTime, .stddevOverTime, .stdvarOverTime, .firstOverTime, .lastOverTime:
            Form(unwrap: .always, allowsGrouping: true)
        case .quantileOverTime: Form(unwrap: .always, allowsGrouping: true, takesParameter: true)
        case .approxCountDistinct: Form(unwrap: .never, allowsGrouping: true)
        }
    }

    public var allowsGrouping: Bool { form.allowsGrouping }
    public var allowsUnwrap: Bool { form.unwrap != .never }
    public var needsUnwrap: Bool { form.unwrap == .always }
}
