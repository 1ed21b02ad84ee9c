import APIParameters
import HTTPServer
import HTTPTypes
import LogModel
import LokiAPI
import ServerConfig
import TenantData

/// One line of the audit log (docs/format/audit.md). It is made of named fields, never of whole headers, bodies or error texts, which
/// may hold secrets or log lines.
struct AuditRecord: Sendable {
    /// The value of the stream label `event`.
    enum Event: String, Sendable {
        case query
        /// Of rules, alerts, silences, saved searches and delete requests.
        case read
        case delete
        case rule
        case silence
        case resolution
        case savedSearch = "saved_search"
        /// Retention and applied ingest rules.
        case volumeSettings = "volume_settings"
        case admin
        case credential
        case receiver
        case role
        /// A sign-in or sign-out with a password.
        case session
        case refusal
        /// Records were lost.
        case dropped

        /// Such a request is recorded durably before it takes effect, and again with its outcome.
        var isChange: Bool { [.delete, .rule, .silence, .resolution, .savedSearch, .volumeSettings].contains(self) || isManagement }

        /// Such a change is recorded on an open server too.
        var isManagement: Bool { self == .credential || self == .receiver }
    }

    private static let version = 1
    /// Unicode scalars; a dashboard's longest queries fit.
    static let queryMax = 16 << 10
    private static let fieldMax = 256

    var event: Event
    var id = ""
    var identity: Identity?
    /// Of a refused client, where it has been authenticated.
    var refusedName = ""
    /// The existing user whose name a refused client has sent with a password.
    var claimedIdentity = ""
    /// The client's IP address; unlike the claims, the client cannot choose it.
    var address = ""
    var claims = ClientClaims()
    var tenants: [String] = []
    var selectors: [String] = []
    var method = ""
    var route = ""
    var path = ""
    var facts: QueryTrace.Facts?
    var grant: (subject: AccessGrant, change: String)?
    var duration: Int64?
    /// Nil: the request has only started, or the record is not about a request.
    var status: Int?
    var reason = ""
    /// The number of requests that it stands for.
    var count = 1

    init(_ event: Event) { self.event = event }

    init(_ event: Event, at gate: Gate) {
        self.event = event
        route = gate.route.path
        method = gate.request.method.rawValue
        path = gate.auditedPath
        address = gate.clientAddress
        claims = ClientClaims(gate.request)
    }

    /// Returns the record with what the trace knows by now.
    func describing(_ trace: QueryTrace, status: Int?) -> AuditRecord {
        var record = self
        record.id = trace.id
        record.identity = trace.scope.identity
        record.tenants = trace.scope.tenants
        record.selectors = trace.scope.tenants.flatMap { trace.scope.streams(of: $0).selectors ?? [] }
        record.facts = trace.facts
        record.duration = status == nil ? nil : trace.elapsed
        record.status = status
        if record.facts?.isBlocked == true { record.reason = "blocked" }
        return record
    }

    /// Adds what a request that has not passed the gate has attempted, so that different attempts are not merged.
    mutating func describeAttempt(at gate: Gate) {
        guard !name.isEmpty else {
            claimedIdentity = gate.server.access.existingUser(namedBy: gate.request) ?? ""
            return
        }
        guard gate.route.auditEvent(of: gate.request.method) != nil, gate.request.query.utf8.count <= RequestAccount.earlyFormBytesMax,
            let form = try? FormValues(query: gate.request.query, body: nil)
        else { return }
        facts = QueryTrace.Facts()
        facts?.describe(form)
    }

    /// Adds what a credential or role allows.
    mutating func describe(_ subject: AccessGrant, change: String, hasNewSecret: Bool) {
        grant = (subject, change)
        reason = hasNewSecret ? "new secret" : ""
        selectors = subject.identity.streams.selectors ?? []
        if case .only(let names) = subject.identity.tenants { tenants = names } else { tenants = ["*"] }
    }

    var name: String { identity?.name ?? refusedName }

    func json(redactsFilters: Bool) -> [UInt8] {
        var object = JSONObject(escaping: .minimal)
        func add(_ key: String, _ text: String?, max: Int = Self.fieldMax) {
            guard let text = text.map(IssuedSecret.masked), !text.isEmpty else { return }
            object.string(key, text.utf8.count <= max ? text : String(text.unicodeScalars.prefix(max)))
        }
        object.int("v", Self.version)
        add("id", id)
        add("stage", status == nil && !id.isEmpty ? "started" : "finished")
        add("identity", name)
        add("auth", identity?.method)
        add("subject", identity?.subject)
        add("identity_owner", identity?.owner)
        add("address", address)
        add("claimed_identity", claimedIdentity)
        add("claimed_user", claims.user)
        add("claimed_dashboard", claims.dashboard)
        add("claimed_panel", claims.panel)
        add("claimed_address", claims.address)
        add("claimed_tags", claims.tags)
        add("tenant", tenants.joined(separator: "|"), max: Self.queryMax)
        add("policy", selectors.joined(separator: " or "), max: Self.queryMax)
        add("method", method)
        add("route", route)
        if route.contains("*") { add("path", path, max: Self.queryMax) }
        if let facts {
            // The filters of a delete request name what it erases.
            let redactsFilters = redactsFilters || DeleteRoutes.all.contains { $0.path == route }
            let queries = redactsFilters ? QueryRedaction.redacted(facts.queries) : facts.queries
            add("query", queries.joined(separator: "\n"), max: Self.queryMax)
            // A hash would confirm a guess of the masked text.
            if event == .query && !facts.query.isEmpty && !redactsFilters {
                object.int("query_hash", Int(BlockedQuery.hash(of: facts.query)))
            }
            add("start", facts.range.map { RFC3339.shortestText($0.start) })
            add("end", facts.range.flatMap { $0.end == .max ? nil : RFC3339.shortestText($0.end) })
            add("object", facts.object)
            add("cancelled_by", facts.cancelledBy)
            if event == .query && status != nil {
                object.int("bytes_read", facts.delivered?.bytes ?? facts.bytesRead)
                object.int("lines_read", facts.delivered?.lines ?? facts.linesRead)
                object.int("bytes_scanned", facts.bytesRead)
                if let lines = facts.delivered?.lines ?? facts.linesReturned { object.int("lines_returned", lines) }
            }
        }
        if let (subject, change) = grant {
            add("object", subject.key.name, max: Self.queryMax)
            add("change", change)
            add("owner", subject.identity.owner)
            add("expires", subject.identity.expires.map { RFC3339.text($0) })
            add("rights", Rights.words.filter { subject.identity.permissions.isSuperset(of: $0.rights) }.map(\.word).joined(separator: ","))
            add("max_query_lookback", subject.identity.lookback > 0 ? DurationText.prometheus(subject.identity.lookback) : nil)
        }
        if let duration { object.double("duration_ms", Double(duration / 1000) / 1000) }
        if let status { object.int("status", status) }
        add("reason", reason)
        if event == .refusal || event == .dropped { object.int("count", count) }
        return object.closed
    }
}

extension Gate {
    /// The request's path. A name that no user or token has may be a secret that was pasted in its place, so it is masked.
    fileprivate var auditedPath: String {
        guard route.auditEvent(of: .post) == .credential, let index = route.parts.firstIndex(of: "*") else { return request.path }
        let creates = request.method == .post && index == route.parts.count - 1
        let name = (try? request.pathParts()).flatMap(route.match)?.first ?? ""
        let exists = server.access.fileCredentials.names.contains(name) || server.access.accounts?.snapshot.accounts[name] != nil
        let isSecret = server.access.accounts?.uses[Credential.Secret(token: name).id] != nil
        return exists || creates && !isSecret ? request.path : route.path.replacing("*", with: Secret.mask)
    }
}

extension ClientClaims {
    private static let lengthMax = 256
    private static let names: [(field: any WritableKeyPath<ClientClaims, String> & Sendable, header: HTTPField.Name)] = [
        (\.user, HTTPField.Name("X-Grafana-User")!), (\.dashboard, HTTPField.Name("X-Dashboard-Uid")!),
        (\.panel, HTTPField.Name("X-Panel-Id")!), (\.address, HTTPField.Name("X-Forwarded-For")!),
    ]
    private static let tagsHeader = HTTPField.Name(QueryTags.header)!

    init(_ request: RouteRequest) {
        self.init()
        for (field, header) in Self.names {
            if let value = request.headers[header] { self[keyPath: field] = String(value.unicodeScalars.prefix(Self.lengthMax)) }
        }
        // Complete, because `blocked_queries` matches it.
        tags = request.headers[Self.tagsHeader] ?? ""
    }
}
