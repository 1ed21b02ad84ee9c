import APIParameters
import HTTPServer
import HTTPTypes
import LogModel
import LokiAPI
import TenantData
import WorkScheduling

/// Routes of before 2020 whose answers have another form than those of today; the other old paths are those of their successors.
enum LegacyRoutes {
    static let all = [Route("/api/prom/query", [.get, .post], .query) { try await query($0) }]

    private static func query(_ call: Call) async throws -> Reply {
        let services = try call.ready()
        let form = try call.form()
        let parameters = try RangeQueryParameters(form, now: services.clock.now())
        let (streams, statistics) = try await call.queries().streams(
            parameters, matching: form["regexp"], over: call.source(in: parameters.range), in: call.work)
        // The response is built in one piece.
        try call.work.budget.memory.reserve(call.work.budget.memory.bytes)
        return .json(LegacyStreamsResponse.bytes(streams, statistics: statistics))
    }
}
