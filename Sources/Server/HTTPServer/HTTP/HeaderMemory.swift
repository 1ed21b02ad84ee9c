import LogModel
import ServerSupport

/// The memory of one connection's long URLs and headers. The connections of a listener share a pool for it, since all of them together could
/// not hold `server.header_bytes_max` each.
struct HeaderMemory {
    /// A request of up to this size needs nothing of the pool.
    static let ordinaryBytes = 64 << 10
    private static let poolBytesPerConnection = 4 << 10
    private static let largestRequestsMin = 4

    private let pool: MemoryPool
    /// Of the request that is arriving.
    private var arriving: Reservation?
    /// For each request whose response has not ended, oldest first.
    private var held: [Reservation?] = []

    init(pool: MemoryPool) { self.pool = pool }

    static func pool(for config: ServerSettings) -> MemoryPool {
        let connections = config.connectionsMax > 0 ? config.connectionsMax : ServerSettings().connectionsMax
        let share = Int(Int64(connections).saturatingMultiply(by: Int64(poolBytesPerConnection)))
        return MemoryPool(limit: max(share, largestRequestsMin * config.headerBytesMax))
    }

    /// Returns false if the pool has no room for the arriving request to have so many bytes.
    mutating func grow(to bytes: Int) -> Bool {
        let missing = bytes - Self.ordinaryBytes - (arriving?.bytes ?? 0)
        if missing <= 0 { return true }
        let reservation = arriving ?? Reservation(in: pool)
        arriving = reservation.reserveIfPossible(missing) ? reservation : nil
        // Without the headroom that a reservation takes, the pool holds as many requests as it is sized for.
        reservation.settle(at: reservation.bytes)
        return arriving != nil
    }

    mutating func headersEnded() { held.append(arriving.take()) }

    mutating func responseEnded() { if !held.isEmpty { held.removeFirst() } }

    mutating func removeAll() { (arriving, held) = (nil, []) }
}
