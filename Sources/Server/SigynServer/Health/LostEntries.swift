import LogModel
import LokiAPI
import Synchronization

/// The entries that were recently rejected for good, by service and reason. No stored push resets it.
final class LostEntries: Sendable {
    struct Key: Hashable, Sendable {
        /// Empty if the request was rejected before its tenant was known.
        var tenant: String
        /// Empty if the request was not decoded, or if the table is full.
        var service: String
        var reason: RejectionReason
    }

    struct Loss: Sendable {
        /// A request that was not decoded adds none.
        var entries = 0
        /// What has happened last, as a sentence. It quotes nothing that the client chose.
        var detail = ""
        /// Monotonic.
        var last: Int64 = 0
    }

    /// A loss is reported until there has been none for this time.
    static let period: Int64 = 600 * .nanosecondsPerSecond
    /// Further services of a tenant share one key for each reason.
    static let servicesMax = 50
    /// Beyond this number of keys, new services share one; beyond twice as many, new tenants do.
    static let keysMax = 500
    private static let nameLengthMax = 100

    private let clock: WallClock
    private let losses = Mutex<[Key: Loss]>([:])

    init(clock: WallClock) { self.clock = clock }

    /// The name by which a stream's losses are reported.
    static func service(of stream: Labels) -> String {
        let name = stream[ServiceKey.label] ?? ""
        return name.utf8.count <= nameLengthMax
            ? name : String(name.unicodeScalars.prefix(nameLengthMax))
    }

    func record(_ key: Key, entries: Int, detail: String) {
        let now = clock.monotonic()
        losses.withLock { losses in
            var key = key
            if losses[key] == nil {
                let isFull =
                    losses.count >= Self.keysMax
                    || losses.keys.count { $0.tenant == key.tenant } >= Self.servicesMax
                if isFull { key.service = "" }
            }
            if losses[key] == nil && losses.count >= 2 * Self.keysMax { key.tenant = "" }
            losses[key] = Loss(
                entries: (losses[key]?.entries ?? 0) &+ entries, detail: detail, last: now)
        }
    }

    /// Returns the recent losses, and forgets the others.
    func sweep() -> [Key: Loss] {
        let now = clock.monotonic()
        return losses.withLock { losses in
            losses = losses.filter { now - $0.value.last < Self.period }
            return losses
        }
    }
}
