import BuildInfo
import IngestRules
import LogEngine
import LogModel
import LogQL
import LogSnapshots
import LogStorage
import ServerSupport

/// The body of `POST /cluster/v2/share` (docs/format/peers.md): a part of a query's data, and what to do with it.
public struct ShareRequest: Equatable, Sendable {
    struct Deletion: Equatable, Sendable {
        var query: String
        var time: TimeRange
    }

    public struct Tenant: Equatable, Sendable {
        public var name: String
        var share: SnapshotShare
        var deletions: [Deletion]
        var restriction: Restriction
        /// The fingerprints of the pending redactions.
        var masks: [String] = []
    }

    private static let magic = "SIGYNSHR"
    public static let ownBuild = SigynVersion.number + " " + SigynVersion.commit

    /// Another build might evaluate a query differently, so it declines.
    public var build = ownBuild
    public var tenants: [Tenant]
    var isLabelled: Bool
    public var task: [UInt8]

    var bytes: [UInt8] {
        PeerMessage.encode(Self.magic) { out in
            out.append(string: build)
            out.append(isLabelled ? 1 : 0)
            out.append(counted: task)
            out.append(varint: tenants.count)
            for tenant in tenants {
                out.append(string: tenant.name)
                tenant.share.encode(&out)
                out.append(varint: tenant.deletions.count)
                for deletion in tenant.deletions {
                    out.append(string: deletion.query)
                    out.append(range: deletion.time)
                }
            }
            // A release that does not know restrictions rejects these trailing bytes, whatever it makes of `build`.
            guard tenants.contains(where: { $0.restriction != .none || !$0.masks.isEmpty }) else { return }
            for tenant in tenants {
                out.append(int64: tenant.restriction.oldest)
                tenant.restriction.policy.encode(to: &out)
            }
            guard tenants.contains(where: { !$0.masks.isEmpty }) else { return }
            for tenant in tenants {
                out.append(varint: tenant.masks.count)
                for mask in tenant.masks { out.append(string: mask) }
            }
        }
    }

    /// Returns the rows that it names.
    ///
    /// - Parameter requests: those of this node, which know the blocks that they have searched.
    public func data(in store: LogStore, requests: DeleteRequests? = nil) throws -> QueryData {
        let parts = try tenants.map { tenant in
            let masks = try tenant.masks.map { fingerprint in
                let mask = requests?.masks(tenant.name).first { $0.rewrite.fingerprint == fingerprint }
                guard let mask else { throw ServerError("a redaction request is not pending on this node") }
                return mask
            }
            let own = (requests?.tombstones(tenant.name) ?? []).map { (Deletion($0), $0) }
            let tombstones = try tenant.deletions.map { deletion in
                if let (_, known) = own.first(where: { $0.0 == deletion }) { return known }
                guard case .log(let query) = try Query(parsing: deletion.query) else { throw ServerError("invalid delete request") }
                return try Tombstone(query, time: deletion.time)
            }
            let stored = try store.snapshot(tenant: tenant.name, share: tenant.share)
            return QueryData.Tenant(
                name: tenant.name, stored: stored, restriction: tenant.restriction, tombstones: tombstones, masks: masks)
        }
        return QueryData(tenants: parts, isLabelled: isLabelled)
    }
}

extension ShareRequest.Deletion {
    init(_ tombstone: Tombstone) { self.init(query: "\(Query.log(tombstone.query))", time: tombstone.time) }
}

extension ShareRequest {
    public init(_ bytes: [UInt8]) throws(FormatError) {
        self = try PeerMessage.decode(bytes, Self.magic) { reader throws(FormatError) in
            let (build, isLabelled, task) = (
                try reader.string(), try reader.uint8() == 1, Array(try reader.bytes(count: reader.varintCount()))
            )
            var request = ShareRequest(build: build, tenants: [], isLabelled: isLabelled, task: task)
            for _ in 0..<(try reader.elementCount()) {
                let name = try reader.string()
                var tenant = Tenant(name: name, share: try SnapshotShare(&reader, tenant: name), deletions: [], restriction: .none)
                for _ in 0..<(try reader.elementCount()) {
                    tenant.deletions.append(Deletion(query: try reader.string(), time: try reader.range()))
                }
                request.tenants.append(tenant)
            }
            guard !request.tenants.isEmpty else { throw FormatError(.invalid("no tenant"), at: reader.offset) }
            if reader.atEnd { return request }
            for place in request.tenants.indices {
                request.tenants[place].restriction.oldest = try reader.int64()
                request.tenants[place].restriction.policy = try StreamPolicy(&reader)
            }
            if reader.atEnd { return request }
            for place in request.tenants.indices {
                for _ in 0..<(try reader.elementCount()) { request.tenants[place].masks.append(try reader.string()) }
            }
            return request
        }
    }
}
