import LogModel

/// The labels that name a group of errors.
public enum ErrorLabel {
    public static let service = "service_name"
    public static let fingerprint = "error_fingerprint"
    public static let variant = "error_variant"
    public static let title = "error_title"
    /// Of a result of `new_errors` that has come back: when it was resolved.
    public static let resolved = "error_resolved"
    public static let identifying = [service, fingerprint, title]
    /// The stream labels that name an environment; the first takes precedence.
    public static let environments = [
        "deployment_environment_name", "deployment_environment", "environment", "env",
    ]

    /// Returns a matcher for each value that is not empty. An `x` in the variant is any digit.
    public static func matchers(fingerprint: String, variant: String) -> [Matcher] {
        let operation: Matcher.Operation = variant.contains("x") ? .matches : .equal
        let matchers = [
            Matcher(Self.fingerprint, .equal, fingerprint),
            Matcher(Self.variant, operation, variant.replacing("x", with: ".")),
        ]
        return matchers.filter { !$0.value.isEmpty }
    }

    public static func environment(of stream: Labels) -> Label? {
        for name in environments {
            if let value = stream[name], !value.isEmpty { return Label(name, value) }
        }
        return nil
    }
}

/// The values of `detected_level` that decide whether a line is an error, unless it is a failed
/// request or job. They are in lowercase. A label keeps the names that detection does not
/// translate.
public enum ErrorLevels {
    public static let never = ["trace", "debug", "info", "informational", "notice"]
    public static let always = [
        "error", "eror", "severe", "critical", "crit", "fatal", "emerg", "emergency", "alert",
        "panic",
    ]

    public static let label = "detected_level"

    /// Returns the filter that passes these levels in any case.
    public static func filter(_ levels: [String]) -> LabelFilter {
        .string(Matcher(label, .matches, "(?i)" + levels.joined(separator: "|")))
    }
}

extension Query {
    /// Whether it has the test `errors`, which reads `detected_level` without naming it.
    public var testsErrors: Bool {
        if case .metric(let metric) = self,
            metric.rangeAggregations.contains(where: { $0.operation == .newErrors })
        {
            return true
        }
        return logQueries.contains { $0.stages.contains(where: \.testsErrors) }
    }
}

extension LogQuery {
    /// Its errors with their fingerprints, which no other stage can affect.
    public var errors: LogQuery {
        stages.contains(.fingerprintVariant) ? errorVariants : errors(identifiedBy: .fingerprint)
    }

    /// The same with their variants.
    public var errorVariants: LogQuery { errors(identifiedBy: .fingerprintVariant) }

    private func errors(identifiedBy stage: Stage) -> LogQuery {
        var others = stages.filter { $0 != .errors && $0.errorLabels.isEmpty }
        while others.last?.onlyFormats == true { others.removeLast() }
        return LogQuery(matchers: matchers, stages: [.errors, stage] + others)
    }
}

extension RangeAggregation {
    /// The counts among which `new_errors` chooses.
    public var errorCounts: RangeAggregation {
        RangeAggregation(operation: .countOverTime, log: log.errors, range: range, offset: offset)
    }
}

extension Stage {
    public static let errors = Stage.search(.errors)
    public static let notErrors = Stage.search(
        TextSearch(alternatives: [TextSearch.Alternative(test: .errors, isNegative: true)]))

    public var testsErrors: Bool {
        guard case .search(let search) = self else { return false }
        return search.alternatives.contains { $0.test == .errors }
    }

    /// Returns the stages that leave the errors with a fingerprint and a variant. Either may be
    /// empty.
    public static func selectingErrors(fingerprint: String, variant: String) -> [Stage] {
        let matchers = ErrorLabel.matchers(fingerprint: fingerprint, variant: variant)
        let identifying: Stage = variant.isEmpty ? .fingerprint : .fingerprintVariant
        return [.errors, identifying] + matchers.map { Stage.labelFilter(.string($0)) }
    }

    /// The labels that it sets, if it is a form of `fingerprint`.
    public var errorLabels: [String] {
        switch self {
        case .fingerprint: [ErrorLabel.fingerprint, ErrorLabel.title]
        case .fingerprintVariant: [ErrorLabel.fingerprint, ErrorLabel.title, ErrorLabel.variant]
        default: []
        }
    }

    fileprivate var onlyFormats: Bool {
        switch self {
        case .lineFormat, .labelFormat, .drop, .keep: true
        default: false
        }
    }
}
