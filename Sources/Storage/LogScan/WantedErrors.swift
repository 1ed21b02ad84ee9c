import LogModel

/// States that a query keeps only errors, so that storage may omit all other rows.
public struct WantedErrors: Sendable {
    /// Necessary conditions of a failed request or job, which is an error at any level.
    public struct Failures: Sendable {
        public typealias Test = @Sendable (UnsafeRawBufferPointer) -> Bool

        public let metadataNames: [String]
        public let mayFailByLine: Test
        /// For the values of `metadataNames`.
        public let mayFailByValue: Test

        public init(
            metadataNames: [String], mayFailByLine: @escaping Test, mayFailByValue: @escaping Test
        ) {
            self.metadataNames = metadataNames
            self.mayFailByLine = mayFailByLine
            self.mayFailByValue = mayFailByValue
        }
    }

    public let failures: Failures
    /// Any other row with one of these values of `detected_level` is no error.
    public let harmlessLevels: [String]
    /// Nor is one with one of these, unless its line or other metadata hold the words.
    public let openLevels = ["warn", "unknown"]
    public let words: LineFactors
    /// What the request's predicate searches for to find errors; nil if it must stay as it is.
    public var searched: LineFactors?
    /// Nil: any.
    public var fingerprint: String?
    public var variant: UInt64?
    /// False while the index is being built.
    public var usesIndex = true

    public init(harmlessLevels: [String], words: LineFactors, failures: Failures) {
        self.failures = failures
        self.harmlessLevels = harmlessLevels
        self.words = words
    }

    /// Returns the request without that search, for rows that an index has selected.
    public func withoutSearch(_ request: ScanRequest) -> ScanRequest {
        guard let searched, usesIndex else { return request }
        var rest = request
        rest.predicate = .all(request.predicate.conjuncts.filter { $0.searchedText != searched })
        return rest
    }

    /// Returns their ascending times for each stream that has any.
    ///
    /// - Parameter only: see ``ScanHints/times``.
    public func times(in index: ErrorIndex, among only: [Timestamp]?) -> [Int: [Timestamp]] {
        var found: [Int: [Timestamp]] = [:]
        for entry in index.entries {
            if let variant, variant != entry.kind.variant { continue }
            if let fingerprint, fingerprint != index.groups[entry.kind.group].fingerprint {
                continue
            }
            guard let only, let first = entry.times.first, let last = entry.times.last else {
                found[entry.stream, default: []] += entry.times
                continue
            }
            for time in only[...].within(TimeRange(first: first, last: last))
            where !entry.times.within(TimeRange(first: time, last: time)).isEmpty {
                found[entry.stream, default: []].append(time)
            }
        }
        return found.mapValues { $0.sorted() }
    }
}

extension RowPredicate {
    /// What its first search for text looks for.
    public var searchedText: LineFactors? {
        for case .metadataValue(let factors) in leaves { return factors }
        return nil
    }
}
