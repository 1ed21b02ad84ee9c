import HTTPServer
import HTTPTypes
import LogModel
import LogStorage
import LokiAPI
import Rules
import ServerSupport
import SigynAPI
import TenantData
import WorkScheduling

/// Lists and cancels the running queries of all nodes. These routes never queue, because they are needed when the queue is full.
enum RunningQueryRoutes {
    static let all = [
        Route("/sigyn/api/v1/queries", [.get], .status, .anyTenants) { try await list($0) },
        Route("/sigyn/api/v1/queries/*", [.delete], .status, .anyTenants) { try await cancel($0) },
    ]

    private static func list(_ call: Call) async throws -> Reply {
        let found = try await visibleQueries(call)
        var list = QueryList()
        list.queries = found.queries.sorted { $0.elapsed > $1.elapsed }.map { query in
            var row = QueryList.Row()
            row.id = query.id
            row.node = "\(query.node)"
            row.tenant = query.tenants.joined(separator: "|")
            row.identity = query.identity
            row.claimedUser = query.claims.user
            row.claimedDashboard = query.claims.dashboard
            row.claimedPanel = query.claims.panel
            row.route = query.route
            row.query = query.query
            row.start = query.range.map { WireTime($0.start) }
            if let end = query.range?.end, end != .max { row.end = WireTime(end) }
            row.started = WireTime(query.started)
            row.seconds = Double(query.elapsed / 1_000_000) / 1000
            row.state = query.isQueued ? "queued" : "running"
            row.memoryBytes = query.memoryBytes
            row.estimatedBytes = query.estimatedBytes
            return row
        }
        list.warnings = found.problems
        return .json(try list.json())
    }

    private static func cancel(_ call: Call) async throws -> Reply {
        let services = try call.ready()
        let (id, name) = (call.name, call.scope.identity.name)
        let unknown = APIError(404, "there is no running query \(GoQuote.quoted(id))\n")
        let found = try await visibleQueries(call)
        guard let query = found.queries.first(where: { $0.id == id }) else {
            throw found.problems.first.map { APIError(503, "cannot find the query: \($0)\n") } ?? unknown
        }
        call.trace.update { $0.query = query.query }
        if query.node == services.store.cluster.node {
            guard call.server.running.cancel(id, by: name) else { throw unknown }
        } else {
            let result = await Blocking.run { () throws(any Error) in try services.cluster?.cancel(query, by: name, in: services.store) }
            switch result {
            case .success(let isCancelled): if isCancelled != true { throw unknown }
            case .failure(let error): throw APIError(503, "cannot cancel the query on node \(query.node): \(error)\n")
            }
        }
        return Reply(.noContent)
    }

    /// - Returns: also why the queries of some nodes are missing.
    private static func visibleQueries(_ call: Call) async throws -> (queries: [RunningQuery], problems: [String]) {
        let services = try call.ready()
        var found = (queries: call.server.running.list(node: services.store.cluster.node), problems: [String]())
        if let cluster = services.cluster {
            // A node may have joined since the catalog was last read.
            do throws(APIError) { try await services.readCatalog() } catch { found.problems.append(error.message) }
            let ofPeers = await Blocking.run { () throws(Never) in cluster.runningQueries(in: services.store) }.get()
            found.queries += ofPeers.queries
            found.problems += ofPeers.problems
        }
        return (found.queries.filter { $0.isVisible(in: call.scope) }, found.problems)
    }
}
