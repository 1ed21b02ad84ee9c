/// The matchers of a stream selector, compiled.
public struct LabelMatching: Sendable {
    private let tests: [ValueTest]
    public let matchers: [Matcher]

    /// - Throws: ``RegexError`` with RE2's reason when a pattern cannot be compiled.
    public init(_ matchers: [Matcher]) throws(RegexError) {
        self.matchers = matchers
        tests = try matchers.map { (matcher) throws(RegexError) in try ValueTest(matcher, as: .selector) }
    }

    /// Whether all matchers hold; a label that is missing counts as empty.
    public func matches(_ labels: Labels) -> Bool {
        tests.indices.allSatisfy { index in labels.withValue(of: matchers[index].name) { holds(index, bytes: $0) } ?? holds(index, "") }
    }

    /// Whether matcher number `index` holds for `value` ("" when the label is missing).
    public func holds(_ index: Int, _ value: String) -> Bool {
        var value = value
        return value.withUTF8 { tests[index].holds(UnsafeRawBufferPointer($0)) }
    }

    /// The same for a value as bytes.
    public func holds(_ index: Int, bytes: UnsafeRawBufferPointer) -> Bool { tests[index].holds(bytes) }
}
