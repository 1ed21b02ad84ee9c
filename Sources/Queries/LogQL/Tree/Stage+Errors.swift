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

/// The values of `detected_level` that decide whether a line is an error, in lowercase. A label
/// keeps the names that detection does not translate.
public enum ErrorLevels {
    public static let never = ["trace", "debug", "info", "informational", "notice"]
    public static let always = [
        "error", "eror", "severe", "critical", "crit", "fatal", "emerg", "emergency", "alert",
        "panic",
    ]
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

    private static let levelName = "detected_level"
    private static let harmlessLevels = "(?i)" + ErrorLevels.never.joined(separator: "|")
    private static let errorLevels = "(?i)" + ErrorLevels.always.joined(separator: "|")

    /// Returns the stages that test levels and words in place of `errors`. A line is an error if
    /// its level is not harmless, and it has an error's level or one of the words.
    ///
    /// - Parameter words: a regular expression.
    public func replacingErrors(words: String) -> [Stage] {
        guard case .search(let search) = self,
            let index = search.alternatives.firstIndex(where: { $0.test == .errors })
        else {
            return [self]
        }
        let replaced = search.alternatives[index]
        let others = search.alternatives.filter { $0 != replaced }
        func stage(_ tests: (TextSearch.Test, isNegative: Bool)...) -> [Stage] {
            let alternatives = tests.map {
                TextSearch.Alternative(test: $0.0, isNegative: $0.isNegative)
            }
            return Stage.search(TextSearch(alternatives: alternatives + others))
                .replacingErrors(words: words)
        }
        func level(_ pattern: String) -> TextSearch.Test {
            .field(name: Self.levelName, .string(Matcher(Self.levelName, .matches, pattern)))
        }
        let harmless = level(Self.harmlessLevels)
        let severe = level(Self.errorLevels)
        if replaced.isNegative {
            return stage((harmless, false), (severe, true))
                + stage((harmless, false), (.text(words), true))
        }
        // Storage prunes by a negative label filter, but not by a negative alternative.
        let filter = Stage.labelFilter(
            .string(Matcher(Self.levelName, .notMatches, Self.harmlessLevels)))
        let notHarmless: [Stage] = others.isEmpty ? [filter] : stage((harmless, true))
        return notHarmless + stage((severe, false), (.text(words), false))
    }
}
