import AWS
import LogModel

/// Which late events of a log group are stored. An event is late if it has arrived more than
/// `look_back` after its timestamp, so that the passes of ``LogGroupProgress`` may have missed it.
///
/// Times are milliseconds since 1970.
struct LateEvents: Equatable {
    /// A stream's last ingestion time usually moves within an hour of an event's arrival.
    static let memory: Int64 = 3 * 3_600_000

    let lookBack: Int64
    /// Late events that arrived earlier are stored, or not wanted.
    private(set) var arrivedFrom: Int64
    /// The arrival times of the stored late events from ``arrivedFrom`` on, by a hash of their ID.
    private var seen: [UInt64: Int64] = [:]

    init(lookBack: Int64, arrivedFrom: Int64) {
        self.lookBack = lookBack
        self.arrivedFrom = arrivedFrom
    }

    func isLate(_ event: LogsClient.Event) -> Bool {
        event.ingested.saturatingSubtract(event.milliseconds) > lookBack
    }

    /// Returns the event's hash if it is late and new.
    mutating func take(_ event: LogsClient.Event) -> UInt64? {
        guard isLate(event), event.ingested >= arrivedFrom else { return nil }
        let hash = LogGroupProgress.hash(event)
        return seen.updateValue(event.ingested, forKey: hash) == nil ? hash : nil
    }

    /// Remembers events that were stored before a restart, and have arrived until `newest`.
    mutating func restore(_ hashes: [UInt64], newest: Int64) {
        for hash in hashes where newest >= arrivedFrom { seen[hash] = newest }
    }

    /// Records that a search that began at `start` is complete.
    mutating func finishSearch(of start: Int64) {
        arrivedFrom = max(arrivedFrom, start - Self.memory)
        seen = seen.filter { $0.value >= arrivedFrom }
    }
}
