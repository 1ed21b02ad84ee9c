import Glibc
import LogEngine
import LogModel
import LogQL
import LokiAPI

extension LocalQuery {
    /// Warns of comparisons that cannot read the values in the first lines with their field. The
    /// engine does that itself for a query that is not streaming.
    ///
    /// - Parameter isEmpty: whether nothing has matched.
    package func comparisonWarnings(isEmpty: Bool) throws(CommandFailure) -> [String] {
        guard isStreaming || isEmpty, case .log(let log) = query,
            let check = ComparisonCheck(log, isEmpty: isEmpty)
        else { return [] }
        var files = input
        files.follows = false
        // A pipe cannot be read twice.
        files.paths = input.paths.filter(Self.isRegularFile)
        if files.paths.isEmpty { return [] }
        var options = LocalSearch()
        options.limit = ComparisonCheck.sampleLines
        var sample = try LocalQuery(check.sample.description, input: files)
        sample.printsNotes = false
        var lines: [Labels] = []
        try sample.search(options) { (rows: [LocalRow]) throws(CommandFailure) in
            lines += rows.map(\.row.allLabels)
        }
        return check.warnings(for: lines)
    }

    private static func isRegularFile(_ path: String) -> Bool {
        var status = stat()
        return path != "-" && stat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFREG
    }
}
