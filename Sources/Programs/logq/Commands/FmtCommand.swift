import ArgumentParser
import Glibc
import LogQL
import LogqLines

/// `logq fmt 'sum(rate({app="shop"}[5m]))'`; without a query it reads stdin.
struct FmtCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "fmt", abstract: "Format a LogQL query; works offline.")

    @Argument(help: ArgumentHelp("LogQL [read from stdin].", valueName: "query"))
    var query: String?

    func run() throws {
        guard let text = query ?? TextInput.standardInput() else {
            throw CommandFailure(sentence: "cannot read the query from stdin: \(String(cString: strerror(errno)))")
        }
        let parsed: Query
        do { parsed = try Query(parsing: text) } catch { throw CommandFailure(sentence: "\(error)") }
        OutputBuffer.print(parsed.prettyPrinted() + "\n")
    }
}
