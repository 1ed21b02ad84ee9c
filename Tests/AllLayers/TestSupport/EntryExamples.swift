/// Reads fixtures in which a line `=> EXPECTED` precedes each entry.
public enum EntryExamples {
    /// - Parameter name: a file in the fixtures of LokiAPITests.
    public static func named(_ name: String) -> [(expected: String, entry: String)]? {
        guard let text = Repository.text("Tests/Shared/LokiAPITests/Fixtures/" + name) else {
            return nil
        }
        return ("\n" + text.dropLast()).split(separator: "\n=> ").map { example in
            let parts = example.split(separator: "\n", maxSplits: 1)
            return (String(parts[0]), String(parts[1]))
        }
    }
}
