import APIParameters
import HTTPServer
import HTTPTypes
import LogModel
import LogStorage
import LokiAPI
import TenantData
import WorkScheduling

/// Log lines as they come, over a websocket.
enum TailRoutes {
    static let all = ["/loki/api/v1/tail", "/api/prom/tail"].map { path in
        Route(path, [.get], .query) { try await tail($0) }
    }

    private static func tail(_ call: Call) async throws -> Reply {
        let services = try call.ready()
        if let fault = services.store.fault { throw APIError(fault) }
        _ = try call.tenant()
        let form = try call.request.headers[ProtocolHeaders.parameters].map { try FormValues(query: $0) } ?? call.form()
        call.account.describe(form)
        let parameters = try TailParameters(form, now: services.clock.now())
        let flags = EncodingFlags(call.request.header(EncodingFlags.header))
        // The query is judged before the handshake: an error in it is text that a plain GET shows as well.
        let tail = try services.tails.admit(parameters, for: call.trace, flags: flags, queries: call.queries(), watch: call.watch())
        let handshake = try WebSocketHandshake(call.request)
        let subscription = try await services.tails.subscribe(tail)
        call.trace.delivered(lines: 0, bytes: 0)
        call.account.recordStart()
        return Reply(.switchingProtocols, body: .webSocket(handshake) { await services.tails.run(tail, subscription, on: $0) })
    }
}
