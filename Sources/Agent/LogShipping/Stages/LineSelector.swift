import LineStages
import LogModel
import LogParsing
import LogQL

/// A LogQL stream selector with line filters: `{app="shop", env!~"dev|test"} |= "error" != "debug"`.
struct LineSelector: Sendable {
    private var labelTests: [(name: String, test: ValueTest)] = []
    private var lineTests: [LineTest] = []

    /// Matches every line.
    init() {}

    init(parsing text: String) throws(ConfigError) {
        do {
            let query = try LogQuery(parsingFilter: text)
            labelTests = try query.matchers.map { ($0.name, try ValueTest($0, as: .selector)) }
            for stage in query.stages {
                guard case .lineFilter(let filter) = stage else {
                    throw StageSetupError("only line filters may follow the labels, not `\(stage)`")
                }
                lineTests.append(try LineTest(filter))
            }
        } catch {
            throw ConfigError("`\(text)` is invalid: \(error)")
        }
    }

    func matches(_ record: Record) -> Bool {
        for (name, test) in labelTests {
            let value = record.labels.valueBytes(of: name) ?? []
            if !value.withUnsafeBytes({ test.holds($0) }) { return false }
        }
        return record.line.withUnsafeBytes { line in lineTests.allSatisfy { $0.passes(line) } }
    }
}
