import AWS
import Delivery
import LogCatalog
import LogModel
import ObjectStores
import ServerSupport
import SharedCatalog

extension SettingsTable {
    static let catalog: [Setting<Config>] = [
        Setting(
            key: "catalog.store", kind: .optionalText(\.catalog.store, type: "location"),
            meaning:
                "Catalog location: empty for the data directory, `s3` for the bucket of `storage.store`, or `dynamodb://TABLE/CLUSTER`. All "
                + "nodes with the same location form one cluster. See docs/reference/cluster.md."),
        Setting(
            key: "catalog.endpoint", kind: .optionalText(\.catalog.endpoint, type: "URL"),
            meaning: "Endpoint URL for DynamoDB; empty uses AWS."),
        Setting(
            key: "catalog.region", kind: .optionalText(\.catalog.region, type: "region"),
            meaning: "Region of the DynamoDB table; empty uses the bucket's region."),
    ]

    static let cluster: [Setting<Config>] = [
        Setting(
            key: "cluster.listen", kind: .address(\.cluster.listen),
            meaning: "Listen address for peers, over TLS with a key from the bucket; not for clients."),
        Setting(
            key: "cluster.address", kind: .optionalText(\.cluster.address, type: "HOST:PORT"),
            meaning: "Address advertised to peers; empty uses the local address that routes to the bucket."),
        Setting(
            key: "cluster.head_timeout", kind: .duration(\.cluster.headTimeout, in: 10_000_000...(60 * .nanosecondsPerSecond)),
            meaning: "Timeout for fetching unflushed entries from a peer. After it, the peer's WAL is read from the bucket."),
        Setting(
            key: "cluster.dead_after", kind: .duration(\.cluster.deadAfter, in: .nanosecondsPerSecond...(3600 * .nanosecondsPerSecond)),
            meaning: "Time without a heartbeat after which a node is declared dead, and a peer recovers its WAL (failover)."),
        Setting(
            key: "cluster.heads_max", kind: .size(\.cluster.headsMax, in: (1 << 20)...Int.max),
            meaning: "Cache for the unflushed entries of other nodes that recent queries have needed. What does not fit counts as memory "
                + "of its query, and the fullest node is told to flush."),
        Setting(
            key: "cluster.distribute_above", kind: .size(\.cluster.distributeAbove, in: 0...Int.max),
            meaning:
                "Uncompressed size of the tenant's segments in a query's range above which it runs on all nodes; a quarter of this with a parser. 0 distributes every query."
        ),
        Setting(
            key: "cluster.partial_answers", kind: .flag(\.cluster.partialAnswers),
            meaning: "Returns partial results with a warning instead of 503 when a peer's unflushed entries are unavailable. Always on "
                + "for Grafana Logs Drilldown."),
    ]
}

extension Config {
    /// Table and cluster in `dynamodb://TABLE/CLUSTER`.
    private var catalogTable: (table: String, cluster: String)? {
        let scheme = "dynamodb://"
        let parts = catalog.store.dropFirst(scheme.count).split(separator: "/", omittingEmptySubsequences: false)
        guard catalog.store.hasPrefix(scheme), parts.count == 2, parts.allSatisfy({ !$0.isEmpty }) else { return nil }
        return (String(parts[0]), String(parts[1]))
    }

    /// Why `catalog.store` cannot be used; nil: it can.
    var catalogProblem: String? {
        if catalog.store.isEmpty {
            return wal.ack == "object" ? "`wal.ack: object` needs a shared catalog: set catalog.store" : nil
        }
        if catalog.store != "s3" && catalogTable == nil { return "expected s3 or dynamodb://TABLE/CLUSTER, not `\(catalog.store)`" }
        return storage.store.isEmpty ? "a shared catalog needs object storage: set storage.store" : nil
    }

    /// The write-ahead log lies in the data directory.
    public var keepsLog: Bool { catalog.store.isEmpty || wal.ack == "disk" }

    /// For logs in the bucket: pushes wait for each object, and get their 503 soon if the bucket hangs.
    public func logStore() throws(ObjectStoreError) -> any DeletableStore {
        try S3Store(S3Location(parsing: storage.store), impatientS3Options)
    }

    /// Returns the probe of a node's health checks, which has the timeouts of the WAL.
    public func accessProbe() throws(CatalogError) -> AccessProbe {
        try CatalogError.wrapping { AccessProbe(BucketBytes(try impatientS3Options.client(), try S3Location(parsing: storage.store))) }
    }

    private var impatientS3Options: S3Options {
        var options = s3Options
        options.timeoutSeconds = min(options.timeoutSeconds, 5)
        options.timeoutsMax = 2
        options.hedgeAfterSeconds = nil
        return options
    }

    /// Returns the small objects below `storage.store`: the owner, and parts of a shared catalog.
    public func prefixBytes() throws(CatalogError) -> any NamedBytes {
        try CatalogError.wrapping { BucketBytes(try s3Options.client(), try S3Location(parsing: storage.store)) }
    }

    /// The journal that `catalog.store` names, and the bucket beside it; nil: the catalog lies in the data directory.
    public func journal() throws(CatalogError) -> (journal: any Journal, bytes: any NamedBytes)? {
        if catalog.store.isEmpty { return nil }
        let bytes = try prefixBytes()
        do throws(ObjectStoreError) {
            guard let (table, cluster) = catalogTable else { return (BucketJournal(bytes, requestsMax: s3.connectionsMax), bytes) }
            var options = s3Options
            options.endpoint = catalog.endpoint.isEmpty ? nil : catalog.endpoint
            if !catalog.region.isEmpty { options.region = catalog.region }
            do throws(AWSError) { return (TableJournal(try TableClient(try calls(options), table: table), cluster: cluster), bytes) } catch
            {
                throw ObjectStoreError(.unavailable, error.message)
            }
        } catch { throw CatalogError(.unavailable, "the shared catalog: \(error.message)") }
    }

    private func calls(_ options: S3Options) throws(AWSError) -> AWSOptions {
        do throws(ObjectStoreError) { return try options.calls() } catch { throw AWSError(.refused, error.message) }
    }
}

extension Config {
    /// Of this machine, as other servers reach it: the one it listens on, or the one from which it reaches the bucket.
    ///
    /// - Returns: also why that is probably wrong for other machines.
    public var clusterHost: (address: String, doubt: String?) {
        let listen = ListenAddress(cluster.listen)?.bindHost ?? "0.0.0.0"
        if listen != "0.0.0.0" && listen != "::" { return (listen.contains(":") ? "[\(listen)]" : listen, nil) }
        let endpoint =
            s3.endpoint.isEmpty
            ? SharedSettings().endpoint(of: "s3", region: s3Options.region ?? Region.find(.system) ?? "us-east-1") : s3.endpoint
        let host = endpoint.split(separator: "/", omittingEmptySubsequences: true).dropFirst().first ?? ""
        let name = String(host.first == "[" ? host.dropFirst().prefix { $0 != "]" } : host.prefix { $0 != ":" })
        guard let address = LocalAddress.reaching(name, port: 443, onlyIPv4: listen == "0.0.0.0") else {
            return ("127.0.0.1", "there is no route to \(name) in the address family of cluster.listen")
        }
        return (address, address.hasPrefix("127.") || address == "[::1]" ? "the bucket is reached over loopback" : nil)
    }
}

extension Config.Cluster {
    /// Nanoseconds between heartbeats; several fit into `dead_after`.
    public var heartbeatInterval: Int64 { min(5 * .nanosecondsPerSecond, deadAfter / 4) }

    /// Nanoseconds for which a health check must keep failing.
    public var healthPatience: Int64 { min(10 * .nanosecondsPerSecond, max(3 * .nanosecondsPerSecond, deadAfter)) }
}
