import LogModel
import LogqLines
import PlainSearch

extension Follower {
    /// Follows a plain search or a log query.
    static func run(
        _ text: String, recent: LineCount?, delaySeconds: Int = 0, times: TimeOptions,
        shown: OutputOptions, server: ServerOptions
    ) throws -> Never {
        let listing = PlainSearch.listing(for: text)
        var shown = shown
        shown.apply(listing)
        guard let count = (recent ?? LineCount(value: listing.limit ?? 30)).value else {
            throw CommandFailure(sentence: "cannot print all lines before following: use -n 5000")
        }
        let range = try times.range(notesEnd: false)
        var printer = try shown.printer(forward: true, zone: times.zone)
        server.warn(PlainSearch.warnings(for: text))
        let logQL = try QueryText.logQL(
            text, fields: shown.chosenFields, client: try server.client())
        server.warn(QueryText.serviceNotes(text, in: range, server: server))
        let follower = Follower(
            query: logQL, start: count == 0 ? WallClock.system.now() : range.start,
            limit: count == 0 ? 30 : count, delaySeconds: delaySeconds, server: server)
        try follower.run(&printer)
    }
}
