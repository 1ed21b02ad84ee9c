import HTTPServer
import HTTPTypes
import LogModel
import Logging
import LokiAPI
import NIOCore
import ServerConfig
import ServerSupport
import TenantData
import WorkScheduling

/// Finds the route of a request and answers it.
struct RouteTable: Sendable {
    private let server: ServerContext
    private let foreignPages: ForeignPages
    let routes: [Route]

    /// Every route there is.
    static let all =
        (StatusRoutes.all + RingRoutes.all).needing(.admin) + PushRoutes.all.needing(.push)
        + (BlindnessRoutes.all + RecommendedRuleRoutes.all + ErrorNotificationRoutes.all).needing(.read) + ReceiverRoutes.all
        + (QueryRoutes.all + TailRoutes.all + LabelRoutes.all + VolumeRoutes.all + DrilldownRoutes.all + LegacyRoutes.all).needing(.read)
        + (RuleRoutes.all + AlertingRoutes.all + ExploreRoutes.all + UsageRoutes.all + RunningQueryRoutes.all).needing(.read)
        + CountRoutes.all.needing(.read)
        + (PlainSearchRoutes.all + StatsRoutes.all + BacktestRoutes.all + ErrorRoutes.all + SavedSearchRoutes.all).needing(.read)
        + (RejectionRoutes.all + AgentRoutes.all + ServiceRoutes.all + AlertPageRoutes.all + IncidentRoutes.all).needing(.read)
        + (DeleteRoutes.all + RewriteRoutes.all + DestructionRoutes.all + VolumeSettingsRoutes.all).needing(.admin)
        + ServiceHealthRoutes.all.needing(.read)
        + (AccountRoutes.all + PasswordRoutes.all).needing(.management)
        + (PageRoutes.all + SignOnRoutes.all).needing(.nothing)

    init(_ server: ServerContext) {
        self.server = server
        foreignPages = ForeignPages(server.loaded.config.server)
        routes = Self.all
    }

    @Sendable
    func answer(_ request: RouteRequest) async -> Reply {
        let start = ContinuousClock.now
        let (route, reply) = await routed(request)
        if reply.status == .notFound && ElasticsearchRoutes.mayCarryDocuments(request) {
            recordRejection(ElasticsearchRoutes.unsupported, of: request)
        }
        count(route?.path ?? "other", request, reply, since: start)
        return reply
    }

    /// - Returns: the route too, whoever answered in its place; nil: there is none.
    private func routed(_ request: RouteRequest) async -> (Route?, Reply) {
        let parts: [String]
        do throws(APIError) { parts = try request.pathParts() } catch { return (nil, Reply(error)) }
        let found = find(parts)
        // Before any route, so that none can forget it.
        if let refusal = foreignPages.refusal(request) ?? (server.access.isOn ? nil : server.hosts.rejection(request)) {
            if let route = found?.route { audit(refusal, reason: "origin", at: Gate(server: server, route: route, request: request)) }
            return (found?.route, Reply(refusal))
        }
        guard let (route, names) = found else {
            return (nil, Self.cleaned(request).map { Self.moved(to: $0) } ?? .notFound)
        }
        return (route, route.methods.contains(request.method) ? await answer(request, by: route, names: names) : .methodNotAllowed)
    }

    private func find(_ parts: [String]) -> (route: Route, names: [String])? {
        for route in routes {
            if let names = route.match(parts) { return (route, names) }
        }
        return nil
    }

    private func answer(_ request: RouteRequest, by route: Route, names: [String]) async -> Reply {
        let gate = Gate(server: server, route: route, request: request)
        var identity: Identity?
        do {
            // Read first: until the store is open, a closed server may seem open.
            let isStarting = server.services == nil
            let sender = try await gate.authenticate()
            identity = sender
            if route.access != .always, isStarting {
                return Reply(APIError(503, server.notReadyReason ?? "the server is starting"))
            }
            // What frees memory, and what tells of its lack, goes on.
            if route.access == .tenant || route.access == .anyTenants && route.work == .query { try server.memory.admit() }
            let account = RequestAccount(gate, scope: try gate.scope(of: sender))
            return await account.finishing(await run(gate, names: names, account: account))
        } catch let refusal as AccessRefusal {
            if route.work == .push { server.access.accounts?.uses.noteRejectedPush(refusal) }
            audit(refusal.error, reason: refusal.auditReason, at: gate, identity: identity, name: refusal.name)
            return Reply(refusal, isForPage: request.header("X-Sigyn-Page") == "1")
        } catch {
            let error = failure(error, request)
            audit(error, reason: RequestAccount.refusals[error.status] ?? "invalid", at: gate, identity: identity)
            return Reply(error)
        }
    }

    /// Records a request that has not passed the gate.
    private func audit(_ error: APIError, reason: String, at gate: Gate, identity: Identity? = nil, name: String = "") {
        if gate.route.work == .push { recordRejection(error, of: gate.request, identity: identity, name: name) }
        guard server.audit.isOn else { return }
        var record = AuditRecord(.refusal, at: gate)
        record.identity = identity
        record.refusedName = name
        record.tenants = gate.claimedTenants
        record.status = error.status
        record.reason = reason
        record.describeAttempt(at: gate)
        server.audit.add(record)
    }

    /// Records a push that has not reached the intake.
    private func recordRejection(
        _ error: APIError, of request: RouteRequest, tenant: String = "", identity: Identity? = nil, name: String = ""
    ) {
        let recorder = server.services?.intake.rejections ?? RejectionRecorder(metrics: server.metrics, log: server.rejections)
        recorder.record(error, of: PushOrigin(request: request, tenant: tenant, identity: identity, refusedName: name))
    }

    /// Runs a route as ``Work`` of its class: no handler can be reached any other way.
    private func run(_ gate: Gate, names: [String], account: RequestAccount) async -> Reply {
        let (request, route, trace) = (gate.request, gate.route, account.trace)
        let work = server.scheduler.work(route.work, tenant: trace.scope.tenants.joined(separator: "|"), limits: trace.scope.limits)
        var hasBody = false
        do {
            // Before admission, so that a slow upload holds no slot.
            let body = try await body(of: request, for: work)
            hasBody = true
            try await account.begin(request, body: body.readableBytesView)
            let call = Call(gate: gate, names: names, account: account, services: server.services, work: work, body: body)
            let answer: @Sendable () async throws -> Reply = {
                do { return call.warnings.added(to: try await route.answer(call)) } catch let error as StorageError {
                    throw APIError(error)
                }
            }
            let isBrief = route.work == .push && PushRoutes.isBrief(request, bodyBytes: body.readableBytes)
            var reply = route.work == .query ? try await runQuery(call, answer) : try await work.run(isBrief: isBrief, answer)
            // The client's next push must find the memory of this one free.
            if route.work == .push { return reply }
            if case .bytes(let bytes) = reply.body { work.budget.memory.charge(bytes.count) }
            reply.work = work
            return reply
        } catch {
            let error = failure(error, request)
            if route.work == .push && error.status != 499 && (!hasBody || trace.scope.tenants.count > 1) {
                recordRejection(error, of: request, tenant: trace.scope.tenants.first ?? "", identity: trace.scope.identity)
            }
            return route.errorReply?(error, request) ?? Reply(error)
        }
    }

    /// A query ends when its client disconnects, or when somebody cancels it.
    private func runQuery(_ call: Call, _ answer: @escaping @Sendable () async throws -> Reply) async throws -> Reply {
        if call.scope.limits.areQueriesDisabled && !call.tenants.isEmpty {
            throw APIError(400, "querying is disabled, please contact your Loki operator")
        }
        if call.tenants == [Config.Audit.tenant], let failure = await server.audit.flush(includesOpenFloods: true) {
            call.warnings.add(["the newest audit records are not written yet: \(failure.message)"])
        }
        guard let connection = Connection.current else { return try await call.trace.run(call.work, answer) }
        return try await connection.cancelling { try await call.trace.run(call.work, answer) }
    }

    /// Reads the body, if the class of work takes one, into reserved memory.
    private func body(of request: RouteRequest, for work: Work) async throws -> ByteBuffer {
        let config = server.loaded.config.server
        switch work.kind {
        case .push:
            defer { work.budget.setTimeout(WorkScheduler.pushTimeout) }
            return try await request.collect(upTo: config.pushBodyMax, setting: .pushBody, bounds: server.bounds, reserve: work.reserve)
        case .status where request.hasForm: return try await request.collect(upTo: min(config.formBodyMax, 64 << 10), bounds: server.bounds)
        case .query where request.hasForm, .admin where request.method != .get:
            return try await request.collect(upTo: config.formBodyMax, bounds: server.bounds, reserve: work.reserve)
        case .status, .query, .admin, .tail, .rule, .peerRows, .peerShare: return ByteBuffer()
        }
    }

    /// What went wrong, for the client; what is our fault, also for the operator.
    private func failure(_ error: any Error, _ request: RouteRequest) -> APIError {
        // At shutdown the listener cancels the requests of clients that are still connected.
        let isCancelled = error is CancellationError || (error as? APIError)?.status == 499
        if isCancelled, case .stopping = server.phase { return APIError(503, "the server is stopping") }
        switch error {
        case let error as APIError where error.status != 500: return error
        case is CancellationError: return APIError(499, "the request was cancelled by the client")
        default:
            let failure = error as? APIError ?? APIError(500, "\(error)")
            server.log.error("request failed", metadata: ["path": "\(request.loggedPath)", "error": "\(failure.message)"])
            return failure
        }
    }

    private func count(_ route: String, _ request: RouteRequest, _ reply: Reply, since start: ContinuousClock.Instant) {
        let seconds = (ContinuousClock.now - start) / .seconds(1)
        let method =
            ["GET", "POST", "PUT", "DELETE", "HEAD", "PATCH"].contains(request.method.rawValue) ? request.method.rawValue : "other"
        server.metrics.answered(route, method: method, status: Int(reply.status.code), seconds: seconds)
        server.log.debug(
            "request",
            metadata: ["method": "\(method)", "path": "\(request.loggedPath)", "status": "\(reply.status.code)", "seconds": "\(seconds)"])
    }

    /// The path without empty, `.` and `..` parts; nil when it has none. A slash at the end stays.
    static func cleaned(_ request: RouteRequest) -> String? {
        var parts: [Substring] = []
        let given = request.path.split(separator: "/", omittingEmptySubsequences: true)
        for part in given {
            switch part {
            case ".": continue
            case "..": _ = parts.popLast()
            default: parts.append(part)
            }
        }
        let slash = request.path.hasSuffix("/") && !parts.isEmpty ? "/" : ""
        let path = "/" + parts.joined(separator: "/") + slash
        return path == request.path ? nil : path + (request.query.isEmpty ? "" : "?" + request.query)
    }

    private static func moved(to location: String) -> Reply {
        Reply(.movedPermanently, headers: [.location: location])
    }
}

extension RouteRequest {
    fileprivate var loggedPath: String { IssuedSecret.masked(path) }
}
