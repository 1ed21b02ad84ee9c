import APIParameters
import HTTPServer
import HTTPTypes
import LogAnalysis
import LogEngine
import LogModel
import LogQL
import LokiAPI
import ServerConfig
import ServerSupport
import SigynAPI
import TenantData
import WorkScheduling

/// What the web UI and logq need beyond Loki's API.
enum ExploreRoutes {
    static let all = [
        Route("/sigyn/api/v1/export", [.get, .post], .query) { try await export($0) },
        Route("/sigyn/api/v1/patterns", [.get, .post], .query) { try await DrilldownRoutes.patterns($0, acceptsStages: true) },
        Route("/sigyn/api/v1/session", [.get], .status, .open, needs: .credential) { try session($0) },
    ]

    private static func export(_ call: Call) async throws -> Reply {
        let (services, queries) = (try call.ready(), try call.queries())
        let parameters = try ExportParameters(try call.form(), now: services.clock.now())
        var export = try queries.export(parameters, plain: call.isPlain)
        call.trace.delivered(lines: 0, bytes: 0)
        // Before the status is sent, so that a mistake in the request gets its own.
        let (first, statistics) = try await queries.page(of: export, over: call.source(), in: call.work)
        export.advance(by: first, statistics)
        if !export.status.isEnd { call.account.recordStart() }
        let watch = call.watch()
        let hasReading = try call.form()["reading"] == "true"
        return Reply(
            .ok, contentType: ExportResponse.contentType, headers: [HTTPField.Name("X-Accel-Buffering")!: "no"],
            body: .stream { [export] body in
                var (export, page, work) = (export, first, call.work)
                while true {
                    try await write(page, of: export, readingBy: hasReading ? queries : nil, to: &body, countingIn: call.trace)
                    try await body.write(export.status.json)
                    if export.status.isEnd { return }
                    try await body.flush()
                    (page, work) = (EntryPage(), queries.work(.query, tenant: call.tenants.joined(separator: "|")))
                    do {
                        try await watch.check()
                        let next = try await call.trace.run(work) { [work, export] in
                            try await queries.page(of: export, over: call.source(), in: work)
                        }
                        page = next.0
                        export.advance(by: page, next.1)
                    } catch let error as APIError {
                        try await body.write(ExportResponse.json(error))
                        try await body.flush()
                        if parameters.reportsProgress { return call.account.end(status: error.status) }
                        // The connection is cut too, for clients that do not read this line.
                        throw error
                    }
                }
            })
    }

    /// - Parameter queries: nil if the lines get no `reading`.
    private static func write(
        _ page: EntryPage, of export: EntryExport, readingBy queries: QueryService?, to body: inout ReplyStream,
        countingIn trace: QueryTrace
    ) async throws {
        var (lines, bytes) = (0, 0)
        defer { trace.delivered(lines: lines, bytes: bytes) }
        var describer: EntryDescriber?
        func json(of line: TailLine) -> [UInt8] {
            if queries != nil && describer == nil { describer = EntryDescriber() }
            return ExportResponse.json(line.entry, labels: line.labels, reading: describer?.json(of: line.entry, in: line.labels))
        }
        let cached = queries?.readings(of: page, in: export, make: json)
        for line in page.lines {
            try await body.write(cached?[lines] ?? json(of: line))
            lines += 1
            bytes += line.entry.line.count
        }
    }

    /// Tells a client about its own credential only: the names of other tenants are not its business.
    private static func session(_ call: Call) throws -> Reply {
        let identity = call.scope.identity
        let isMultiTenant = call.server.loaded.config.authEnabled
        let tenant = isMultiTenant ? identity.tenantHeader(call.request.header("X-Scope-OrgID")) ?? "" : TenantHeader.withoutAuthentication
        var session = SessionReport()
        session.multiTenant = isMultiTenant
        if case .only(let names) = identity.tenants { session.tenants = names }
        if call.server.access.isOn { session.name = identity.name }
        session.permissions = Rights.words.filter { identity.permissions.isSuperset(of: $0.rights) }.map(\.word)
        session.selectors = call.scope.streams(of: tenant).selectors
        if identity.lookback > 0 { session.maxQueryLookbackSeconds = Int(identity.lookback / .nanosecondsPerSecond) }
        session.expires = identity.expires.map { WireTime($0) }
        session.manages = call.server.access.isOn && call.scope.mayReadAuditLog
        session.changesPassword = call.server.access.isManagedUser(identity)
        session.audit = call.server.audit.isOn && call.scope.mayReadAuditLog
        let config = call.server.loaded.config
        session.pushURL = config.server.pushURL.isEmpty ? HostAccess(config).publicURL : config.server.pushURL
        session.passive = call.services?.isPassive == true
        return .json(try session.json())
    }
}
