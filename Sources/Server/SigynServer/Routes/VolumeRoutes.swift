import APIParameters
import HTTPServer
import HTTPTypes
import LogModel
import LokiAPI
import ServerConfig
import TenantData
import WorkScheduling

/// How much streams hold.
enum VolumeRoutes {
    static let all = [
        Route("/loki/api/v1/index/volume", [.get, .post], .query) { try await volume($0, hasStep: false) },
        Route("/loki/api/v1/index/volume_range", [.get, .post], .query) { try await volume($0, hasStep: true) },
    ]

    private static func volume(_ call: Call, hasStep: Bool) async throws -> Reply {
        let services = try call.ready()
        guard call.scope.limits.volumeEnabled else { throw APIError(404, "not found") }
        let parameters = try VolumeParameters(try call.form(), hasStep: hasStep, now: services.clock.now())
        let matchers = try Selector.anyMatchers(parameters.query)
        let source = call.source(isLabelled: false, countsAsQueried: false)
        return .pieces(try await call.queries().volume(parameters, matchers: matchers, plain: call.isPlain, over: source, in: call.work))
    }
}
