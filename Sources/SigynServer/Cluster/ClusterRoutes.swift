import HTTPTypes
import LogModel
import LogStorage
import LokiAPI

/// What other servers over the same catalog ask, at an address that no load balancer knows.
struct ClusterRoutes: Sendable {
    private let context: ServerContext

    init(_ context: ServerContext) { self.context = context }

    func answer(_ request: RouteRequest) async -> Reply {
        guard let services = context.services, let key = services.cluster?.session.key else { return Reply(APIError(503, "starting")) }
        let target = request.query.isEmpty ? request.path : request.path + "?" + request.query
        let isSigned = key.accepts(
            request.header("Authorization"), request.method.rawValue, target, at: services.clock.now())
        guard isSigned else {
            return Reply(APIError(401, "servers of this cluster only: its key lies in the bucket, and clocks may be five minutes apart"))
        }
        guard let form = try? FormValues(query: request.query, body: nil), let node = form["node"].flatMap({ UInt64($0) }),
            node == services.store.node
        else { return Reply(APIError(410, "another server runs here by now")) }
        // Peers do not queue: their requests are bounded by their own admission, and a late response counts as a failure of this node.
        let work = context.scheduler.work(.status, limits: context.loaded.config.limits)
        do { return try await work.run { await answer(request, form, services, node: node) } } catch {
            return Reply(APIError(503, "\(error)"))
        }
    }

    private func answer(_ request: RouteRequest, _ form: FormValues, _ services: Services, node: UInt64) async -> Reply {
        switch (request.method, request.path) {
        case (.get, "/cluster/v1/alive"): return Reply(.noContent)
        case (.get, "/cluster/v1/log"):
            guard let number = form["file"].flatMap({ UInt64($0) }), let length = form["length"].flatMap({ Int($0) }),
                let excerpt = services.store.excerpt(behind: LogPlace(number: number, length: length), of: node)
            else { return Reply(APIError(400, "file and length say where to begin")) }
            return Reply(.ok, contentType: "application/octet-stream", body: .bytes(excerpt.bytes))
        case (.post, "/cluster/v1/flush"):
            do throws(StorageError) { try await services.store.flush() } catch { return Reply(Services.refusal(error)) }
            return Reply(.noContent)
        default: return .notFound
        }
    }
}
