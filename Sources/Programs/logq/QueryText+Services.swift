import APIClient
import LogModel
import PlainSearch

extension QueryText {
    /// Mentions the words of a plain search that are the names of services.
    ///
    /// The result of the search is right without these notes, so a failure only omits them.
    static func serviceNotes(_ text: String, in range: TimeRange, client: LokiClient) -> [String] {
        let lines = StatsSearch(text)?.lines ?? text
        guard PlainSearch.isPlain(lines), let terms = try? PlainSearch(parsing: lines).terms,
            !terms.contains(where: { $0.kind == .condition && $0.text.hasPrefix("service") })
        else { return [] }
        let words = terms.filter { $0.kind == .text }.map(\.text)
        guard !words.isEmpty,
            let names = try? client.labelValues("service_name", start: range.start, end: range.end)
        else { return [] }
        return words.filter(names.contains).map {
            "searching for the word \($0): for the service of that name, write service=\($0)"
        }
    }

    static func serviceNotes(_ text: String, in range: TimeRange, server: ServerOptions) -> [String]
    {
        guard !server.quiet, let client = try? server.client() else { return [] }
        return serviceNotes(text, in: range, client: client)
    }
}
