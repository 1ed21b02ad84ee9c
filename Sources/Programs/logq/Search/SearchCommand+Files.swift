import LogModel
import LogqLines
import PlainSearch

extension SearchCommand {
    /// As many as `tail` prints.
    static let fileTail = LineCount(value: 10)

    /// The newest lines of a file are its last.
    func applying(_ listing: PlainSearch.Listing) -> SearchCommand {
        var command = self
        command.shown.apply(listing)
        if listing.isOldestFirst == false {
            server.warn(["files are printed in their own order, the newest line last"])
        }
        guard let count = listing.limit, !limitFlags.contains(where: \.isGiven) else {
            return command
        }
        if listing.isOldestFirst == true {
            command.limit = count
        } else {
            command.lines = LineCount(value: count)
        }
        return command
    }

    func searchFiles(_ text: String, paths: [String]) throws {
        var input = try files.input(paths)
        try times.apply(to: &input)
        input.follows = follow
        if reverse && !paths.contains(where: Operands.isDirectory) {
            server.warn(["-r does not reverse files: pipe the lines to `tac`"])
        }
        var printer = try shown.printer(forward: true, zone: times.zone, isLocal: true)
        printer.summarizesRows = false
        if let search = StatsSearch(text) {
            try reject(lineFlags + limitFlags, with: "`stats`")
            let response = try StatsResponse(search, input: input, step: nil)
            try queryCommand(text).print(response, with: printer)
            if response.isEmpty { throw NothingFound() }
            return
        }
        server.warn(PlainSearch.warnings(for: text))
        let logQL = try QueryText.localLogQL(text, fields: shown.chosenFields)
        let query = try LocalQuery(logQL, input: input)
        var hasMatches = false
        if !query.isStreaming {
            try reject(lineFlags, with: "sort, distinct or a metric query")
            try query.run(&printer, limit: lines?.value ?? (limit == 0 ? nil : limit))
            printer.out.flush()
        } else if count || files.listsFiles {
            hasMatches = try summarize(query, of: input)
        } else {
            try printLines(of: query, input: input, with: &printer)
        }
        hasMatches = hasMatches || printer.count > 0
        let causes = try query.comparisonWarnings(isEmpty: !hasMatches)
        server.warn(printer.warnings + causes.filter { !printer.warnings.contains($0) })
        if hasMatches { return }
        if causes.isEmpty { server.warn(emptyNotes(for: text)) }
        throw NothingFound()
    }

    /// Names the differences from grep that may explain an empty result.
    private func emptyNotes(for text: String) -> [String] {
        if times.isGiven { return ["no match in this time range: omit it to search all lines"] }
        guard PlainSearch.isPlain(text), !text.contains("|") else { return [] }
        if text.contains(/[<>]=?\s*-?\d/) {
            return ["no match for \(text): `logq fields FILE` shows the values and their units"]
        }
        if text.contains(where: "=<>:".contains) {
            return ["no match for \(text): `logq fields FILE` lists fields, and -F finds text"]
        }
        if text.contains(where: ".?+[({".contains) {
            return ["no match for the text \(text): for a regular expression, add -E"]
        }
        return text.contains("\"") ? ["no match for the phrase in \(text)"] : []
    }

    private func namesFiles(_ input: LocalInput) -> Bool {
        !files.noFilename && (files.withFilename || input.hasSeveralFiles)
    }

    private func printLines(
        of query: LocalQuery, input: LocalInput, with printer: inout ResultPrinter
    )
        throws(CommandFailure)
    {
        var options = LocalSearch()
        (options.before, options.after) = try around.counts()
        options.limit = limit == 0 ? nil : limit
        options.limitPerFile = maxCount
        let startsAtEnd = follow && !times.isGiven && input.paths != ["-"]
        options.last = (lines ?? (startsAtEnd ? Self.fileTail : nil))?.value
        options.numbersLines = files.lineNumber
        let isText = shown.fields == nil && ![.jsonl, .csv].contains(printer.format)
        if !isText { try reject(files.outputFlags, with: "--fields, jsonl or csv") }
        let hasNames = isText && namesFiles(input)
        let hasNumbers = files.lineNumber
        let isPlain = !hasNames && !hasNumbers && !around.flag.isGiven
        try query.search(options) { (rows: [LocalRow]) throws(CommandFailure) in
            defer { printer.out.flush() }
            if isPlain { return try printer.print(rows.map(\.row)) }
            try printer.print(rows, hasNames: hasNames, hasNumbers: hasNumbers)
        }
    }

    /// For -c, -l and -L. Returns whether a line matches.
    private func summarize(_ query: LocalQuery, of input: LocalInput) throws -> Bool {
        var options = LocalSearch()
        options.limitPerFile = count ? nil : 1
        var counts: [String: Int] = [:]
        let outcome = Result {
            try query.search(options) { (rows: [LocalRow]) throws(CommandFailure) in
                for row in rows { counts[row.path, default: 0] += 1 }
            }
        }
        var out = OutputBuffer()
        let hasNames = namesFiles(input)
        for path in input.paths {
            let matches = counts[path] ?? 0
            // It may be the file that could not be read.
            if matches == 0, case .failure = outcome { continue }
            if count {
                out.write(line: (hasNames ? path + ":" : "") + "\(matches)")
            } else if matches > 0 ? files.filesWithMatches : files.filesWithoutMatch {
                out.write(line: path)
            }
        }
        out.flush()
        _ = try outcome.get()
        return !counts.isEmpty
    }
}
