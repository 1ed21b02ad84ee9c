import LogModel
import TenantData

/// Aggregates repeated refusals: the first is recorded at once, and equal ones of the next minute as one record with their count.
///
/// A record has only the members that are true of every request that it counts.
struct RefusalFloods {
    private struct Flood {
        var since: Int64
        var bytes: Int
        /// The latest repetition, with the count of all.
        var repeated: AuditRecord?
    }

    private static let window: Int64 = 60 * .nanosecondsPerSecond
    /// Clients choose what their refusals contain, so this bounds both memory and the growth of the log. Beyond it, refusals are told
    /// apart only by their sender and cause, and beyond twice as much only by status.
    private static let bytesMax = 256 << 10

    /// By the JSON of what their records have in common.
    private var floods: [[UInt8]: Flood] = [:]
    private var bytes = 0

    /// Returns the record if it is to be written now.
    ///
    /// - Parameter now: monotonic.
    mutating func add(_ record: AuditRecord, at now: Int64) -> AuditRecord? {
        var (latest, key) = (record, Self.key(of: record))
        if floods[key] == nil && bytes + key.count + record.uncutBytes > Self.bytesMax {
            latest = record.senderAndCause
            key = Self.key(of: latest)
        }
        if floods[key] == nil && bytes + key.count > 2 * Self.bytesMax {
            latest = AuditRecord(.refusal)
            latest.status = record.status
            key = Self.key(of: latest)
        }
        guard let flood = floods[key] else {
            let size = key.count + latest.uncutBytes
            floods[key] = Flood(since: now, bytes: size)
            bytes += size
            return record
        }
        if let repeated = flood.repeated {
            latest.count += repeated.count
            latest.id = ""
            latest.duration = nil
            if latest.facts?.range != repeated.facts?.range { latest.facts?.range = nil }
        }
        floods[key]?.repeated = latest
        return nil
    }

    /// The range is left out, because that of a repeated request moves with the time.
    private static func key(of record: AuditRecord) -> [UInt8] {
        var common = record
        common.id = ""
        common.duration = nil
        common.facts?.range = nil
        return common.json(redactsFilters: false)
    }

    /// Returns the counts of the floods whose minute has passed.
    ///
    /// - Parameter includesOpen: also the counts so far of the others.
    mutating func takeSummaries(at now: Int64, includesOpen: Bool) -> [AuditRecord] {
        var summaries: [AuditRecord] = []
        for (key, flood) in floods {
            let isOver = now - flood.since >= Self.window
            guard isOver || includesOpen else { continue }
            if let repeated = flood.repeated { summaries.append(repeated) }
            floods[key] = isOver ? nil : Flood(since: flood.since, bytes: flood.bytes)
            if isOver { bytes -= flood.bytes }
        }
        return summaries
    }
}

extension AuditRecord {
    /// The texts that a record holds whole, although its JSON cuts or omits them.
    fileprivate var uncutBytes: Int { ((facts?.queries ?? []) + [claims.tags, path]).reduce(0) { $0 + $1.utf8.count } }

    fileprivate var senderAndCause: AuditRecord {
        var record = AuditRecord(.refusal)
        record.refusedName = name
        record.address = address
        record.route = route
        record.status = status
        record.reason = reason
        return record
    }
}
