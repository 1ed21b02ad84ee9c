import LogModel
import LogQL
import LokiAPI
import Rules

/// The streams that a reader may see (label-based access control).
///
///     try StreamPolicy(selectors: [#"{app="shop"}"#, #"{env="dev", secret!="true"}"#])    // those that match either
public struct StreamPolicy: Sendable, Equatable {
    /// Each alternative costs a pass over the stream tables when labels are listed, and a selection in requests to peers.
    private static let alternativesMax = 16

    /// A stream is visible if it matches a selector of every clause. A credential has one clause, and a header adds another.
    let clauses: [[LabelMatching]]
    /// The SHA-256 of the clauses; empty without any.
    let fingerprint: [UInt8]

    public static let all = StreamPolicy(clauses: [])

    /// - Throws: ``APIError`` 400 if there is no selector, or an invalid one.
    public init(selectors: [String]) throws(APIError) {
        if selectors.isEmpty { throw APIError(400, "expected at least one selector") }
        self.init(clauses: [try selectors.map(Self.compile)])
    }

    init(clauses: [[LabelMatching]]) {
        self.clauses = clauses
        var encoded: [UInt8] = []
        Self.encode(clauses, to: &encoded)
        fingerprint = clauses.isEmpty ? [] : CryptoHash.sha256.digest(encoded)
    }

    /// Unlike a query's selector, one of a policy may match streams without its labels: `{secret!="true"}`.
    static func compile(_ text: String) throws(APIError) -> LabelMatching {
        do {
            let query = try LogQuery(parsingFilter: text)
            guard query.stages.isEmpty, !query.matchers.isEmpty else {
                throw APIError(400, #"expected only matchers, such as {app="shop"}"#)
            }
            return try LabelMatching(query.matchers)
        } catch { throw APIError(400, "invalid selector \(GoQuote.quoted(text)): \(error)") }
    }

    public static func == (a: StreamPolicy, b: StreamPolicy) -> Bool { a.fingerprint == b.fingerprint }

    public var allowsAll: Bool { clauses.isEmpty }

    /// The matchers of all its selectors.
    public var matchers: [Matcher] { clauses.joined().flatMap(\.matchers) }

    /// The selectors of which a stream must match one, for display; nil if all streams are visible.
    public var selectors: [String]? {
        guard let first = clauses.first else { return nil }
        return (alternatives ?? first.map(\.matchers)).map { LogQuery(matchers: $0).description }
    }

    public func allows(_ stream: Labels) -> Bool {
        clauses.allSatisfy { clause in clause.contains { $0.matches(stream) } }
    }

    /// Returns the policy of the streams that both allow.
    public func narrowed(by other: StreamPolicy) -> StreamPolicy {
        if other.allowsAll { return self }
        return allowsAll ? other : StreamPolicy(clauses: clauses + other.clauses)
    }

    /// The policy as one list of selectors, of which a stream must match one; nil if the list would be too long.
    var alternatives: [[Matcher]]? {
        var product: [[Matcher]] = [[]]
        for clause in clauses {
            if product.count * clause.count > Self.alternativesMax { return nil }
            product = product.flatMap { start in clause.map { start + $0.matchers } }
        }
        return product
    }

    /// Whether every stream that the selector can ever match is visible. False also where that is merely not evident.
    public func covers(_ selector: [Matcher]) -> Bool { ReadGrant(clauses: clauses).covers(selector) }

    /// Whether a stream is allowed, and so are the sources of all rules that may write it.
    public func allowsWriting(_ stream: Labels, beside rules: [RuleInputs]) -> Bool {
        allows(stream) && rules.compactMap { $0.presumedSource(of: stream) }.allSatisfy(ReadGrant(clauses: clauses).covers)
    }

    /// Returns one selector for the visible streams of another; nil if there are none, or if one selector cannot express them.
    func narrowing(_ selector: [Matcher]) -> [Matcher]? {
        var narrowed = selector
        for clause in clauses where !StreamPolicy(clauses: [clause]).covers(narrowed) {
            let possible = clause.filter { !$0.excludes(narrowed) }
            guard possible.count == 1 else { return nil }
            narrowed += possible[0].matchers
        }
        return narrowed
    }
}

/// The form in messages between nodes (docs/format/peers.md).
extension StreamPolicy {
    func encode(to out: inout [UInt8]) { Self.encode(clauses, to: &out) }

    private static func encode(_ clauses: [[LabelMatching]], to out: inout [UInt8]) {
        out.append(varint: clauses.count)
        for clause in clauses {
            out.append(varint: clause.count)
            for selector in clause { out.append(string: LogQuery(matchers: selector.matchers).description) }
        }
    }

    init(_ reader: inout ByteReader) throws(FormatError) {
        var clauses: [[LabelMatching]] = []
        for _ in 0..<(try reader.elementCount()) {
            var clause: [LabelMatching] = []
            for _ in 0..<(try reader.elementCount()) {
                let text = try reader.string()
                do throws(APIError) { clause.append(try Self.compile(text)) } catch {
                    throw FormatError(.invalid(error.message), at: reader.offset)
                }
            }
            clauses.append(clause)
        }
        self.init(clauses: clauses)
    }
}
