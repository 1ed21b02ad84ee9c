import LogModel
import LogQL

extension Rule {
    /// Holds the rule against what it must keep to be taken.
    ///
    /// - Returns: why it is of no use all the same, if it is not.
    /// - Throws: ``RuleMistake`` without a place.
    func check(group: String) throws(RuleMistake) -> String? {
        if kind == .record && !RuleNames.isSeries(name) { throw RuleMistake("invalid recording rule name: \(name)") }
        if expression.isEmpty { throw RuleMistake("field 'expr' must be set in rule") }
        let query: Query
        do throws(SyntaxError) { query = try Query(parsing: expression) } catch {
            throw RuleMistake("could not parse expression for \(kind.rawValue) '\(name)' in group '\(group)': \(error)")
        }
        if kind == .record {
            if !annotations.isEmpty { throw RuleMistake("invalid field 'annotations' in recording rule") }
            if pendingTime != 0 { throw RuleMistake("invalid field 'for' in recording rule") }
            if keepFiringTime != 0 { throw RuleMistake("invalid field 'keep_firing_for' in recording rule") }
        }
        for label in labels where !RuleNames.isLabel(label.name) { throw RuleMistake("invalid label name: \(label.name)") }
        for annotation in annotations where !RuleNames.isWord(annotation.name) {
            throw RuleMistake("invalid annotation name: \(annotation.name)")
        }
        if kind == .alert {
            for (what, texts) in [("label", labels), ("annotation", annotations)] {
                for text in texts {
                    do throws(TemplateMistake) { _ = try AlertTemplate(parsing: text.value, alert: name) } catch {
                        throw RuleMistake("\(what) \"\(text.name)\": \(error.message)")
                    }
                }
            }
        }
        guard case .metric(let metric) = query else {
            return "expr must be a metric query, such as count_over_time({…} [5m])"
        }
        if case .literal = metric { return "the query is a constant, so its result never changes" }
        return nil
    }
}

/// What names may look like.
enum RuleNames {
    static func isWord(_ name: String) -> Bool {
        guard let first = name.utf8.first, isLetter(first) else { return false }
        return name.utf8.allSatisfy { isLetter($0) || isDigit($0) }
    }

    static func isLabel(_ name: String) -> Bool { isWord(name) && name != "__name__" }

    static func isSeries(_ name: String) -> Bool {
        guard let first = name.utf8.first, isLetter(first) || first == UInt8(ascii: ":") else { return false }
        return name.utf8.allSatisfy { isLetter($0) || isDigit($0) || $0 == UInt8(ascii: ":") }
    }

    private static func isLetter(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"), UInt8(ascii: "_"): true
        default: false
        }
    }

    private static func isDigit(_ byte: UInt8) -> Bool { (48...57).contains(byte) }
}
