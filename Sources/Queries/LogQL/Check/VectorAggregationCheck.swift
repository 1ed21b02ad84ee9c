import LogModel

/// What a vector aggregation asks of its parameter and grouping.
enum VectorAggregationCheck {
    static func fault(
        _ operation: VectorAggregation.Operation, parameter: String?, grouping: Grouping?, inner: MetricQuery
    ) -> SyntaxError? {
        let name = operation.rawValue
        if operation.form.takesParameter {
            guard let parameter else { return .meaning("parameter required for operation \(name)") }
            guard let count = Int(parameter) else { return .meaning("invalid parameter \(name)(\(parameter),") }
            if count <= 0 { return .meaning("invalid parameter (must be greater than 0) \(name)(\(parameter)") }
        } else if let parameter {
            return .meaning("unsupported parameter for operation \(name)(\(parameter),")
        }
        if grouping != nil, let fault = operation.form.groupingFault { return .meaning(fault) }
        return LiteralCheck.fault(in: inner)
    }
}
