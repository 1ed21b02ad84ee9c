import Testing

@testable import LogShipping

@Suite struct JSONPathStepTests {
    private static let document = #" {"a": [ "x,\"]" , [1, 2] , {"b": null, "c": 1e3}, true ], "none": [], "s": "[1]", "d": 1, "d": 2} "#

    @Test(
        arguments: [
            ("a[0]", #"x,"]"#), ("a[1]", "[1, 2]"), ("a[1][1]", "2"), ("a[2].c", "1e3"), ("a[3]", "true"), ("d", "1"),
            ("a[2].b", nil), ("a[4]", nil), ("a.b", nil), ("none[0]", nil), ("s[0]", nil), ("[0]", nil), ("missing", nil),
        ] as [(String, String?)])
    func `a path finds a string's text, or the source of another value`(path: String, value: String?) throws {
        let steps = try #require(JSONPathStep.parse(path))
        #expect(JSONPathStep.find(steps, in: Array(Self.document.utf8)) == value.map { Array($0.utf8) })
    }

    @Test(arguments: [(document, true), ("{}", true), ("[]", false), ("{} x", false), (#"{"a":1"#, false), ("", false)])
    func `only one complete object is well formed`(text: String, isObject: Bool) {
        #expect(JSONPathStep.isObject(Array(text.utf8)) == isObject)
    }
}
