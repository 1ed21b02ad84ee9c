import LogModel
import ServerSupport

/// What the server may hold at once, part by part: the sum that `memory.max` is compared with, and how it is divided into pools and threads.
public struct MemoryPlan: Sendable {
    /// The pools of ``MemoryPools``, with their share of what the parts leave of `memory.max`.
    public enum Pool: Sendable {
        case reads, ingestion, maintenance

        fileprivate var divisor: Int { self == .reads ? 2 : 4 }
    }

    struct Part: Equatable {
        var bytes: Int
        /// The settings it is made of.
        var settings: String
        /// Nil: it is limited by its own setting.
        var pool: Pool?
    }

    /// Of an open connection: its handlers and what is read ahead.
    static let connectionBytes = 32 << 10

    private(set) var parts: [Part] = []
    public let queryThreads: Int
    public let decodingThreads: Int
    private let memoryMax: Int
    private let headMax: Int

    init(_ config: Config, cores: Int = Resources.current.cores) {
        let (server, storage, query) = (config.server, config.storage, config.query)
        (memoryMax, headMax) = (config.memory.max, storage.headMax)
        let memory = memoryMax > 0 ? memoryMax : .max
        // Every thread has buffers of its own, so a small container on a large host cannot use all cores.
        queryThreads = query.threads > 0 ? query.threads : min(cores, max(2, memory >> 26))
        decodingThreads = min(cores, max(2, memory >> 30))
        let unit = min(256 << 20, max(128 << 20, memory)) / 16
        add(unit, 3, "the program")
        add(unit, 2, "merges", to: .maintenance)
        add(unit, 1, "scan plans and block buffers", to: .reads)
        // One more head's worth is what a flush works with.
        add(storage.headMax, 2 + storage.headsWaitingMax, "storage.head_max × (2 + storage.heads_waiting_max)")
        add(storage.pushQueueMax, 2, "storage.push_queue_max × 2", to: .ingestion)
        add(server.pushInFlightMax, 1, "server.push_in_flight_max", to: .ingestion)
        add(server.pushDecodedMax, decodingThreads, "server.push_decoded_max for each decoding thread", to: .ingestion)
        add(storage.directoryCache, 1, "storage.directory_cache", to: .reads)
        add(storage.blockCache, 1, "storage.block_cache")
        let all = query.memoryMax > 0 ? query.memoryMax : Int.max
        let concurrent = config.limits.maxQueryMemory > 0 ? Self.product(config.limits.maxQueryMemory, query.concurrentMax) : Int.max
        add(min(all, concurrent), 1, "query.memory_max", to: .reads)
        add(query.partsCache, 1, "query.parts_cache")
        if !config.catalog.store.isEmpty { add(config.cluster.headsMax, 1, "cluster.heads_max") }
        if server.connectionsMax > 0 { add(Self.connectionBytes, server.connectionsMax, "server.connections_max × 32KiB") }
    }

    public var bytes: Int { Self.sum(parts.map(\.bytes)) }

    /// 0 is no limit.
    public func poolLimit(_ pool: Pool) -> Int {
        if memoryMax == 0 { return 0 }
        let extra = [max(0, memoryMax - bytes) / pool.divisor, pool == .maintenance ? headMax : 0]
        return min(memoryMax, Self.sum(parts.filter { $0.pool == pool }.map(\.bytes) + extra))
    }

    /// The parts, the largest first, for who has to lower one.
    var description: String {
        parts.sorted { $0.bytes > $1.bytes }.map { "\(Self.text($0.bytes)) \($0.settings)" }.joined(separator: ", ")
    }

    private mutating func add(_ bytes: Int, _ times: Int, _ settings: String, to pool: Pool? = nil) {
        parts.append(Part(bytes: Self.product(bytes, times), settings: settings, pool: pool))
    }

    private static func product(_ a: Int, _ b: Int) -> Int { Int(Int64(a).saturatingMultiply(by: Int64(b))) }

    private static func sum(_ values: [Int]) -> Int { Int(values.reduce(Int64(0)) { $0.saturatingAdd(Int64($1)) }) }

    public static func text(_ bytes: Int) -> String { bytes == .max ? "no limit:" : "\(bytes >> 20)MiB" }
}
