import LogModel
import Testing
import YAMLInput
import Yams

@Suite struct YAMLInputTests {
    private static func aliases(levels: Int, _ use: String) -> String {
        "a0: &a0 [x]\n"
            + (1...levels).map { "a\($0): &a\($0) [\(Array(repeating: "*a\($0 - 1)", count: 9).joined(separator: ","))]\n" }.joined() + use
    }

    @Test(arguments: [
        (aliases(levels: 30, "? *a30\n: 1\n"), "excessive aliasing"), (aliases(levels: 30, "b: {<<: *a30}\n"), "excessive aliasing"),
        ("a: &a \(String(repeating: "x", count: 100_000))\nb: [\(String(repeating: "*a,", count: 1000))]", "excessive aliasing"),
        (String(repeating: "[", count: 200), "nested more than"),
        ("a0: &a0 {k: v}\n" + (1...200).map { "a\($0): &a\($0) {<<: *a\($0 - 1)}\n" }.joined(), "nested more than"),
    ])
    func `a document that expands too far is rejected before it is built`(text: String, problem: String) throws {
        let error = try #require(throws: YAMLInput.LimitError.self) { try YAMLInput.root(text) }
        #expect(error.description.contains(problem) && error.line >= 1)
    }

    @Test func `aliases as people use them are accepted`() throws {
        let labels = (0..<20).map { "label\($0): value" }.joined(separator: ", ")
        let text = "common: &common {\(labels)}\nrules:\n" + String(repeating: "- labels: *common\n", count: 5000)
        #expect(try YAMLInput.root(text)?["rules"]?.sequence?.count == 5000)
        #expect(try YAMLInput.root("") == nil)
        #expect(throws: YamlError.self) { try YAMLInput.root("a: [") }
    }

    @Test func `the nodes are reserved before they are built`() {
        Budget.$current.withValue(Budget(pool: MemoryPool(limit: 1 << 20))) {
            #expect(throws: BudgetError.tooLarge(setting: "memory.max", limit: 1 << 20)) {
                try YAMLInput.root("[" + String(repeating: "1,", count: 100_000) + "]")
            }
            #expect(Budget.current?.overhead.usedBytes == 0)
        }
    }
}
