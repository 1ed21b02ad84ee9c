import LogEngine
import LogModel
import LogQL
import LogScan
import LokiAPI

/// A query over files and pipes: logship's entries, and the engine that servers run.
package struct LocalQuery {
    let query: Query
    let input: LocalInput
    var collecting = EntryCollector.Options()
    /// False for a second reading of the input.
    var printsNotes = true

    package init(_ text: String, input: LocalInput) throws(CommandFailure) {
        query = try Self.parse(text, implying: Matcher("service_name", .matches, ".+"))
        self.input = input
    }

    /// As in logcli, the selector selects nothing, and its `=` matchers become the labels.
    package init(
        _ text: String, standardInput input: LocalInput, showsLevels: Bool
    ) throws(CommandFailure) {
        query = try Self.parse(text, implying: Matcher("source", .equal, "stdin"))
        self.input = input
        let named = logs.first?.matchers.filter { $0.operation == .equal && !$0.value.isEmpty }
        collecting.labels = Labels((named ?? []).map { Label($0.name, $0.value) })
        collecting.addsLevels = showsLevels || text.contains("detected_level") || query.testsErrors
    }

    private static func parse(_ text: String, implying: Matcher) throws(CommandFailure) -> Query {
        do { return try Query(parsing: text, impliedSelector: [implying]) } catch {
            throw CommandFailure(sentence: "\(error)")
        }
    }

    var ignoresSelectors: Bool { collecting.labels != nil }

    /// Whether a time range or a step applies to the entries.
    var usesTimes: Bool {
        if case .metric = query { true } else { input.range != nil || input.hasSteps }
    }

    var log: LogQuery {
        get throws(CommandFailure) {
            if case .log(let log) = query { return log }
            throw CommandFailure(sentence: "invalid query: expected a log query")
        }
    }

    var logs: [LogQuery] {
        switch query {
        case .log(let log): [log]
        case .metric(let metric): metric.rangeAggregations.map(\.log)
        }
    }

    /// Whether it returns entries in the order of the input, as ``search(_:_:)`` requires.
    package var isStreaming: Bool {
        if case .log(let log) = query { log.wholeRangeStage == nil } else { false }
    }

    /// Passes on the matches as they are read.
    @discardableResult
    package func search(
        _ options: LocalSearch, _ body: ([LocalRow]) throws(CommandFailure) -> Void
    ) throws(CommandFailure) -> LocalCost {
        guard isStreaming else {
            throw CommandFailure(sentence: "expected a log query without sort, distinct and in")
        }
        do {
            return try withoutActuallyEscaping(body) { body in
                let search = try StreamingSearch(logs[0], of: self, options, emit: body)
                try search.run()
                return search.cost
            }
        } catch { throw CommandFailure(local: error) }
    }

    /// Prints the result of any query.
    ///
    /// - Parameter limit: most lines to print; nil for all.
    @discardableResult
    package func run(
        _ printer: inout ResultPrinter, limit: Int?, step: Int64? = nil
    ) throws(CommandFailure) -> LocalCost {
        guard isStreaming else {
            let data = try LocalData(self)
            try data.print(with: &printer, limit: limit, step: step)
            printer.out.flush()
            if let failure = data.failure { throw failure }
            return data.cost
        }
        var options = LocalSearch()
        options.limit = limit
        return try search(options) { (rows) throws(CommandFailure) in
            try printer.print(rows.map(\.row))
            printer.out.flush()
        }
    }

    /// - Parameter factors: entries without them may be left out.
    func open(_ path: String, seeking factors: LineFactors) throws -> InputFile {
        let skipper = TextSkipper(input.isPlain ? .anything : factors)
        return try InputFile(path, of: input, collecting, skipper: skipper)
    }
}

extension CommandFailure {
    init(local error: any Error) {
        switch error {
        case let failure as CommandFailure: self = failure
        case let failure as InputFile.Failure: self.init(sentence: failure.sentence)
        case let failure as QueryError: self.init(sentence: failure.message)
        default: self.init(sentence: "\(error)")
        }
    }
}
