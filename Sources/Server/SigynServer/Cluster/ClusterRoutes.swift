import HTTPServer
import HTTPTypes
import LogModel
import LogStorage
import LokiAPI
import NIOCore
import PeerClient
import ServerConfig
import ServerSupport
import StoreAdmin
import TenantData
import WorkScheduling

/// What other servers over the same catalog ask, at an address that no load balancer knows.
struct ClusterRoutes: Sendable {
    private static let bodyMax = 64 << 20
    private static var starting: Reply { Reply(APIError(503, "starting")) }

    private let context: ServerContext

    init(_ context: ServerContext) { self.context = context }

    func answer(_ request: RouteRequest) async -> Reply {
        guard let session = context.cluster?.session, let key = session.key else { return Self.starting }
        let target = request.query.isEmpty ? request.path : request.path + "?" + request.query
        let isSigned = key.accepts(request.header("Authorization"), request.method.rawValue, target, at: WallClock.system.now())
        guard isSigned else {
            return Reply(
                APIError(401, "peer authentication failed: nodes need the key from the same bucket, and clocks within five minutes"))
        }
        guard Connection.current?.isEncrypted == true else { return Reply(APIError(403, "requests between nodes need TLS")) }
        if request.method == .post && request.path == "/cluster/v2/joined" { return noteJoin(request, session) }
        guard let services = context.services else { return Self.starting }
        guard let form = try? FormValues(query: request.query, body: nil), let node = form["node"].flatMap({ UInt64($0) }),
            node == services.store.cluster.node
        else { return Reply(APIError(410, "a different node now runs at this address")) }
        if request.method == .post && request.path == "/cluster/v2/rows" {
            return await respond(to: request) { try await rows($0, services) }
        }
        if request.method == .post && request.path == "/cluster/v2/share" {
            return await respond(to: request) { try await share($0, services) }
        }
        if request.method == .post && request.path == "/cluster/v2/progress" {
            return await respond(to: request) { try await progress($0, services) }
        }
        // Peers do not queue: their requests are bounded by their own admission, and a late response counts as a failure of this node.
        let work = context.scheduler.work(.status, limits: context.loaded.config.limits)
        do { return try await work.run { await answer(request, form, services, node: node) } } catch {
            return Reply(APIError(503, "\(error)"))
        }
    }

    /// The recipient's number does not matter: whichever run is at this address has to know the peer.
    private func noteJoin(_ request: RouteRequest, _ session: SharedCatalogSession) -> Reply {
        guard let form = try? FormValues(query: request.query, body: nil), let peer = form["peer"].flatMap({ UInt64($0) }) else {
            return Reply(APIError(400, "the parameter peer is required"))
        }
        session.rollbackWatch.noteJoin(of: peer)
        return Reply(.noContent)
    }

    /// The work is cancelled when the peer disconnects.
    private func respond(to request: RouteRequest, _ body: @escaping @Sendable ([UInt8]) async throws -> (Work, [UInt8])) async -> Reply {
        do {
            let bytes = Array(try await request.collect(upTo: Self.bodyMax).readableBytesView)
            let (work, response) = try await (Connection.current ?? Connection()).cancelling { try await body(bytes) }
            var reply = Reply(.ok, contentType: "application/octet-stream", body: .bytes(response))
            reply.work = work
            return reply
        } catch { return Reply(error as? APIError ?? APIError(error is FormatError ? 400 : 503, "\(error)")) }
    }

    private func rows(_ body: [UInt8], _ services: Services) async throws -> (Work, [UInt8]) {
        let request = try RowRequest(body)
        let work = context.scheduler.work(.peerRows, tenant: request.tenant, limits: context.loaded.config.limits)
        return (work, try await work.run { try services.store.cluster.rows(for: request).bytes })
    }

    private func progress(_ body: [UInt8], _ services: Services) async throws -> (Work, [UInt8]) {
        let request = try ProgressRequest(body)
        let work = context.scheduler.work(.status, limits: context.loaded.config.limits)
        services.outageWatch.observe()
        let progress = services.senders.activity.withProgress { $0.progress(of: request.tenant, keys: request.keys) }
        return (work, try await work.run { Array(progress.json.text.utf8) })
    }

    private func share(_ body: [UInt8], _ services: Services) async throws -> (Work, [UInt8]) {
        let request = try ShareRequest(body)
        guard request.build == ShareRequest.ownBuild else { throw APIError(409, "this node runs \(ShareRequest.ownBuild)") }
        if let reason = context.notReadyReason { throw APIError(503, reason) }
        let names = request.tenants.map(\.name)
        let queries = services.queries(of: names)
        let work = queries.work(.peerShare, tenant: names.joined(separator: "|"))
        let result = try await work.run {
            try await queries.runShare(request.task, over: request.data(in: services.store, requests: services.deletes).snapshot, in: work)
        }
        return (work, result)
    }

    private func answer(_ request: RouteRequest, _ form: FormValues, _ services: Services, node: UInt64) async -> Reply {
        switch (request.method, request.path) {
        case (.get, "/cluster/v1/alive"): return .text(services.cluster?.reportedHealth(services.store).rawValue ?? "")
        case (.post, "/cluster/v1/flush"):
            let result = await Blocking.run { () throws(StorageError) in try services.deletes.flush() }
            if case .failure(let error) = result { return Reply(APIError(error)) }
            return Reply(.noContent)
        case (.get, "/cluster/v2/queries"):
            return Reply(.ok, contentType: "application/octet-stream", body: .bytes(RunningQuery.encode(context.running.list(node: node))))
        case (.get, "/cluster/v2/rejections"): return .json(RejectionRoutes.message(context.rejections.recent(now: services.clock.now())))
        case (.get, "/cluster/v2/services"): return .json(services.senders.activity.message)
        case (.get, "/cluster/v2/tenants"): return .json(Array(JSONValue.array(services.store.tenants().map { .text($0) }).text.utf8))
        case (.post, "/cluster/v2/cancel"):
            return context.running.cancel(form["id"] ?? "", by: form["by"] ?? "") ? Reply(.noContent) : .notFound
        default: return .notFound
        }
    }
}
