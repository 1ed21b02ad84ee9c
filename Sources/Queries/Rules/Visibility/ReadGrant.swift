import LogModel

/// The streams and times that a credential may read. It alone decides who may see, and who may
/// silence, what a rule produces (decision 0100).
///
/// Every test is false where coverage is merely not evident.
public struct ReadGrant: Sendable {
    /// A stream is readable if it matches a selector of every clause.
    let clauses: [[LabelMatching]]
    /// The maximum age of readable lines, in nanoseconds; 0 is no limit.
    let lookback: Int64

    public static let all = ReadGrant(clauses: [])

    public init(clauses: [[LabelMatching]], lookback: Int64 = 0) {
        self.clauses = clauses
        self.lookback = lookback
    }

    public var hasAllStreams: Bool { clauses.isEmpty }

    /// Whether every line that a result was computed from is readable.
    public func covers(_ source: ResultSource) -> Bool {
        (lookback == 0 || source.age <= lookback) && source.parts.allSatisfy(covers)
    }

    /// Whether every stream that a selector can ever match is readable.
    public func covers(_ selector: [Matcher]) -> Bool {
        covers(ResultSource.Part(matchers: selector))
    }

    /// Whether it has all streams of another grant.
    public func covers(streamsOf other: ReadGrant) -> Bool {
        clauses.allSatisfy { clause in
            let single = ReadGrant(clauses: [clause])
            return other.clauses.contains { $0.allSatisfy { single.covers($0.matchers) } }
        }
    }

    /// Whether no stream that a selector matches is readable.
    public func excludes(_ selector: [Matcher]) -> Bool {
        clauses.contains { clause in clause.allSatisfy { $0.excludes(selector) } }
    }

    /// Returns the grant of the streams that both have, at all times.
    func intersection(streamsOf other: ReadGrant) -> ReadGrant {
        if other.covers(streamsOf: self) { return ReadGrant(clauses: clauses) }
        return ReadGrant(
            clauses: covers(streamsOf: other) ? other.clauses : clauses + other.clauses)
    }

    private func covers(_ part: ResultSource.Part) -> Bool {
        let isCovered = clauses.allSatisfy { clause in
            clause.contains { allowed in
                allowed.matchers.indices.allSatisfy { part.satisfies($0, of: allowed) }
            }
        }
        // An interrupted match has an arbitrary result.
        return isCovered && (clauses.isEmpty || !Budget.isExhausted)
    }
}

/// The form in a stored silence, which has no lookback (docs/format/rules.md).
extension ReadGrant {
    init(_ json: JSONValue) throws(FormatError) {
        let invalid = FormatError(.invalid("\"grant\" is invalid"), at: 0)
        guard let stored = json.array else { throw invalid }
        var clauses: [[LabelMatching]] = []
        for clause in stored {
            var selectors: [LabelMatching] = []
            for selector in clause.array ?? [] {
                guard let matchers = selector.matchers else { throw invalid }
                do { selectors.append(try LabelMatching(matchers)) } catch { throw invalid }
            }
            clauses.append(selectors)
        }
        self.init(clauses: clauses)
    }

    var json: JSONValue {
        .array(clauses.map { clause in .array(clause.map { JSONValue($0.matchers) }) })
    }
}

extension LabelMatching {
    /// Whether it matches no stream of another selector.
    public func excludes(_ selector: [Matcher]) -> Bool {
        matchers.indices.contains { verdict(of: $0, given: selector) == false }
    }

    /// Whether one of its matchers holds for the streams of another selector; nil if that depends
    /// on the stream.
    func verdict(of index: Int, given selector: [Matcher]) -> Bool? {
        let matcher = matchers[index]
        // Swift's equality of strings would also accept another Unicode normalization.
        let given = selector.filter { Labels.bytesEqual($0.name, matcher.name) }
        let isRepeated = given.contains {
            $0.operation == matcher.operation && Labels.bytesEqual($0.value, matcher.value)
        }
        if isRepeated { return true }
        return given.first { $0.operation == .equal }.map { holds(index, $0.value) }
    }
}

extension [Matcher] {
    /// The names of the labels that every match has.
    var requiredNames: Set<String> { Set(filter(\.rejectsEmpty).map(\.name)) }

    /// The matchers of the required labels. Only these say something about the streams behind a
    /// result, whose other labels an aggregation may have dropped.
    public var ofRequiredLabels: [Matcher] {
        let names = requiredNames
        return filter { names.contains($0.name) }
    }
}

extension Matcher {
    fileprivate var rejectsEmpty: Bool {
        guard operation.isRegex else { return value.isEmpty == operation.isNegative }
        // The query reports an invalid pattern.
        do { return try !LabelMatching([self]).holds(0, "") } catch { return false }
    }
}
