import ErrorResponses
import LogEngine
import LogModel
import LogQL
import LokiAPI
import PlainSearch
import SigynAPI

/// The responses that a server with these entries would give about their errors.
extension LocalData {
    /// - Parameters:
    ///   - state: as the HTTP API spells it.
    ///   - order: likewise.
    package func errors(
        of query: LocalQuery, state: String, order: String?, page: Range<Int>
    ) throws(CommandFailure) -> ErrorList {
        let lines = LogQueryRequest(query: try query.log, time: errorRange)
        let filter = ErrorListing.Filter(rawValue: state) ?? .all
        let order = order.flatMap(ErrorListing.Order.init) ?? .state
        let listing = try read { (triage) async throws(QueryError) in
            try await ErrorListing(of: lines, filter: filter, order: order, page: page, triage)
        }
        return ErrorList(listing, filter: filter)
    }

    /// Returns a group's details and the trace of its newest occurrence, if it has one.
    package func report(
        of term: ErrorTerm
    ) throws(CommandFailure) -> (details: ErrorGroupReport, trace: ErrorTrace)? {
        guard let newest = ErrorOccurrence.Cursor(parsing: "newest") else { return nil }
        let key = ErrorKey(
            service: term.service, fingerprint: term.fingerprint, variant: term.variant)
        let (details, occurrence) = try read { [errorRange] (triage) async throws(QueryError) in
            let details = try await ErrorDetails.read(key, in: errorRange, lengthLimit: 0, triage)
            return (details, try await ErrorOccurrence.read(key, at: newest, triage))
        }
        guard let details, let occurrence else { return nil }
        var object = JSONObject()
        occurrence.write(to: &object)
        do { return (ErrorGroupReport(details), try ErrorTrace(json: object.closed)) } catch {
            throw CommandFailure(local: error)
        }
    }

    /// Groups are new as of its end, which must not be the last day of an old file.
    private var errorRange: TimeRange {
        var range = range
        if query.input.isOpenEnded { range.end = max(range.end, WallClock.system.now()) }
        return range
    }

    private func read<Found: Sendable>(
        _ body: @Sendable @escaping (ErrorTriage) async throws(QueryError) -> Found
    ) throws(CommandFailure) -> Found {
        try answer { engine, snapshot in
            let scope = ErrorScope(now: WallClock.system.now())
            let (found, statistics) = try await engine.triage(scope, over: snapshot, body)
            for warning in statistics.warnings { StandardError.print("logq: \(warning)") }
            return found
        }
    }
}
