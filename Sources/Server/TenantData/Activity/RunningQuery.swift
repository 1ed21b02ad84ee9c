import LogModel
import ServerConfig

/// What a client says about itself in headers. None of it is verified.
public struct ClientClaims: Sendable, Equatable {
    public var user = ""
    public var dashboard = ""
    public var panel = ""
    public var address = ""
    /// `X-Query-Tags`
    public var tags = ""

    public init() {}
}

/// A query that is queued or running on some node.
public struct RunningQuery: Sendable, Equatable {
    public var id = ""
    public var node: UInt64 = 0
    public var tenants: [String] = []
    /// See ``AccessScope/owner``.
    var owner = ""
    public var identity = ""
    public var claims = ClientClaims()
    public var route = ""
    public var query = ""
    public var range: TimeRange?
    public var started: Timestamp = 0
    /// Nanoseconds, by its node's clock.
    public var elapsed: Int64 = 0
    public var isQueued = false
    public var memoryBytes = 0
    public var estimatedBytes = 0

    /// Whether a caller may see and cancel it: its own queries, and as an administrator all that read nothing hidden from it.
    public func isVisible(in scope: AccessScope) -> Bool {
        guard scope.tenants.isEmpty || !tenants.isEmpty && tenants.allSatisfy(scope.tenants.contains) else { return false }
        if owner == scope.owner { return true }
        if tenants.isEmpty || tenants.contains(Config.Audit.tenant) { return scope.mayReadAuditLog }
        return scope.identity.permissions.contains(.admin) && tenants.allSatisfy(scope.seesAll)
    }
}

/// The response of `GET /cluster/v2/queries` (docs/format/peers.md).
extension RunningQuery {
    private static let magic = "SIGYNRUN"

    private static var texts: [WritableKeyPath<RunningQuery, String>] {
        [\.id, \.owner, \.identity, \.claims.user, \.claims.dashboard, \.claims.panel, \.route, \.query]
    }

    public static func encode(_ queries: [RunningQuery]) -> [UInt8] {
        PeerMessage.encode(magic) { out in
            out.append(varint: queries.count)
            for query in queries {
                for text in texts { out.append(string: query[keyPath: text]) }
                out.append(varint: query.tenants.count)
                for tenant in query.tenants { out.append(string: tenant) }
                out.append(query.range == nil ? 0 : 1)
                if let range = query.range { out.append(range: range) }
                out.append(int64: query.started)
                out.append(int64: query.elapsed)
                out.append(query.isQueued ? 1 : 0)
                out.append(varint: max(0, query.memoryBytes))
                out.append(varint: max(0, query.estimatedBytes))
            }
        }
    }

    public static func decode(_ bytes: [UInt8], of node: UInt64) throws(FormatError) -> [RunningQuery] {
        try PeerMessage.decode(bytes, magic) { reader throws(FormatError) in
            var queries: [RunningQuery] = []
            for _ in 0..<(try reader.elementCount()) {
                var query = RunningQuery(node: node)
                for text in texts { query[keyPath: text] = try reader.string() }
                for _ in 0..<(try reader.elementCount()) { query.tenants.append(try reader.string()) }
                if try reader.uint8() == 1 { query.range = try reader.range() }
                query.started = try reader.int64()
                query.elapsed = try reader.int64()
                query.isQueued = try reader.uint8() == 1
                query.memoryBytes = Int(clamping: try reader.varint())
                query.estimatedBytes = Int(clamping: try reader.varint())
                queries.append(query)
            }
            return queries
        }
    }
}
