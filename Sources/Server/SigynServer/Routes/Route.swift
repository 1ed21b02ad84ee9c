import HTTPServer
import HTTPTypes
import LokiAPI
import WorkScheduling

/// One line of the route table: who may come, under which budget, and who answers.
struct Route: Sendable {
    enum Access: Sendable {
        /// Answered even while the write-ahead log is replayed.
        case always
        /// Needs the store, but no tenant.
        case open
        /// Needs a tenant.
        case tenant
        /// Covers the tenants that the request names, or else all that it may read.
        case anyTenants

        var takesTenants: Bool { self == .tenant || self == .anyTenants }
    }

    let methods: [HTTPRequest.Method]
    /// Parts of the path; `*` stands for any one part, which becomes one of the request's `names`.
    let parts: [Substring]
    let path: String
    let work: WorkClass
    let access: Access
    /// What a credential must allow, where credentials are asked for: nil is the administrator's.
    private(set) var requirement: Requirement?
    /// The same for requests other than GET; nil: as for those.
    private let changing: Requirement?
    let answer: @Sendable (Call) async throws -> Reply
    /// What is said of a tenant that is none, where Loki has words of its own for it.
    fileprivate(set) var tenantRefusal: (@Sendable (APIError) -> APIError)?
    /// The response to an error of the body, the budget or the handler, where the route's clients expect another form.
    private(set) var errorReply: (@Sendable (APIError, RouteRequest) -> Reply)?

    /// How the audit log files a request other than GET, where that is not a query.
    fileprivate(set) var changeEvent = AuditRecord.Event.admin

    init(
        _ path: String, _ methods: [HTTPRequest.Method], _ work: WorkClass, _ access: Access = .tenant,
        needs requirement: Requirement? = nil,
        toChange changing: Requirement? = nil,
        _ answer: @escaping @Sendable (Call) async throws -> Reply
    ) {
        self.path = path
        self.methods = methods
        self.work = work
        self.access = access
        self.requirement = requirement
        self.changing = changing
        self.answer = answer
        parts = path.split(separator: "/", omittingEmptySubsequences: false)
    }

    func requirement(of method: HTTPRequest.Method) -> Requirement { (method == .get ? nil : changing) ?? requirement ?? .admin }

    /// Nil: only its refusals are recorded.
    func auditEvent(of method: HTTPRequest.Method) -> AuditRecord.Event? {
        if work == .query { return access.takesTenants ? .query : nil }
        if work == .push || requirement == .nothing { return nil }
        guard method == .get || method == .head else { return changeEvent }
        return work == .admin ? .read : nil
    }

    /// Whether the audit log may be its tenant: no route that stores, deletes or schedules anything qualifies.
    var readsAuditLog: Bool { work == .status || work == .query && requirement == .read }

    func reportingErrors(as reply: @escaping @Sendable (APIError, RouteRequest) -> Reply) -> Route {
        var route = self
        route.errorReply = reply
        return route
    }

    fileprivate mutating func fill(_ requirement: Requirement) { self.requirement = self.requirement ?? requirement }

    /// Nil when the path is another one; else the parts that stand for `*`.
    func match(_ path: [String]) -> [String]? {
        guard path.count == parts.count else { return nil }
        var names: [String] = []
        for (have, want) in zip(path, parts) {
            if want == "*" {
                // `.` and `..` are no names: the clean path is another one.
                if have.isEmpty || have == "." || have == ".." { return nil }
                names.append(have)
            } else if have != want {
                return nil
            }
        }
        return names
    }
}

extension [Route] {
    func refusingTenants(_ refusal: @escaping @Sendable (APIError) -> APIError) -> [Route] {
        map { route in
            var route = route
            route.tenantRefusal = refusal
            return route
        }
    }

    func auditingChanges(as event: AuditRecord.Event) -> [Route] {
        map { route in
            var route = route
            route.changeEvent = event
            return route
        }
    }

    /// What those of the routes need that do not say it themselves.
    func needing(_ requirement: Requirement) -> [Route] {
        map { route in
            var route = route
            route.fill(requirement)
            return route
        }
    }
}
