import LogModel

/// The labels that name a group of errors.
public enum ErrorLabel {
    public static let service = "service_name"
    public static let fingerprint = "error_fingerprint"
    public static let title = "error_title"
    /// Of a result of `new_errors` that has come back: when it was resolved.
    public static let resolved = "error_resolved"
    public static let identifying = [service, fingerprint, title]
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
        var others = stages.filter { $0 != .errors && $0 != .fingerprint }
        while others.last?.onlyFormats == true { others.removeLast() }
        return LogQuery(matchers: matchers, stages: [.errors, .fingerprint] + others)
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
