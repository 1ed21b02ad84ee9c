import LogModel

/// Holds the entries of a push against the limits.
struct EntryCheck {
    /// Why an entry may not be stored.
    private enum Fault {
        /// With the oldest acceptable timestamp.
        case tooOld(Timestamp)
        case tooNew
        case lineTooLong(Int)
        case metadataDisallowed
        case metadataTooLarge(Int)
        case metadataTooMany(Int)

        var reason: RejectionReason {
            switch self {
            case .tooOld: .tooOld
            case .tooNew: .tooNew
            case .lineTooLong: .lineTooLong
            case .metadataDisallowed: .metadataDisallowed
            case .metadataTooLarge: .metadataTooLarge
            case .metadataTooMany: .metadataTooMany
            }
        }
    }

    /// Rows that may not be stored, ascending.
    private(set) var bad: [Int] = []
    /// Whether some lines are longer than they are stored.
    private(set) var mustCut = false
    /// Whether some rows would be stored with a timestamp that needs a repair.
    private(set) var hasUnusableTime = false
    private let limits: PushLimits
    private let now: Timestamp
    private let timeRepair: TimeRepair
    /// Nil unless the maximum age is the stream's retention period.
    private let retention: (@Sendable (Labels) -> Int64)?
    private let newest: Timestamp
    private let cutAt: Int
    private let lineMax: Int

    init(_ limits: PushLimits, now: Timestamp, retention: @escaping @Sendable (Labels) -> Int64) {
        self.limits = limits
        self.now = now
        timeRepair = TimeRepair(limits, now: now)
        self.retention = limits.ageFollowsRetention ? retention : nil
        newest = now.saturatingAdd(limits.creationGracePeriod)
        cutAt = limits.maxLineSizeTruncate && limits.maxLineSize > 0 ? limits.maxLineSize : .max
        lineMax = limits.maxLineSize > 0 && !limits.maxLineSizeTruncate ? limits.maxLineSize : .max
    }

    mutating func look(at entries: EntryColumns, _ stream: PushedEntries.Stream, _ reasons: inout RefusalReasons) {
        /// The stream as errors name it, made when the first one needs it.
        var name: String?
        let oldest = oldest(of: stream.labels)
        for row in stream.rows {
            let time = entries.timestamps[row]
            let lineBytes = entries.lineRange(row).count
            var fault: Fault?
            if time < oldest {
                fault = .tooOld(oldest)
            } else if time > newest {
                fault = .tooNew
            } else if lineBytes > lineMax {
                fault = .lineTooLong(lineBytes)
            } else if !entries.metadataEnds.isEmpty {
                fault = metadataFault(entries, row)
            }
            if time < TimeRepair.earliestPlausible && timeRepair.isNeeded(for: time) { hasUnusableTime = true }
            if lineBytes > cutAt { mustCut = true }
            guard let fault else { continue }
            bad.append(row)
            let labels = name ?? "\(stream.labels)"
            name = labels
            reasons.add(fault.reason, rows: row..<row + 1, of: stream.labels, sentence(fault, labels, time: time))
        }
    }

    private func oldest(of labels: Labels) -> Timestamp {
        guard let retention else { return limits.rejectOldSamples ? now.saturatingSubtract(limits.rejectOldSamplesMaxAge) : .min }
        let period = retention(labels)
        return period > 0 ? now.saturatingSubtract(period) : .min
    }

    private func metadataFault(_ entries: EntryColumns, _ row: Int) -> Fault? {
        let range = entries.metadataRange(row)
        if range.isEmpty { return nil }
        if !limits.allowStructuredMetadata { return .metadataDisallowed }
        let sizeMax = limits.metadataBytesMax
        let countMax = limits.metadataPairsMax
        // A pair takes at least three bytes: most rows are far below both limits, and need no walk.
        if range.count <= sizeMax && range.count / 3 <= countMax { return nil }
        return entries.metadata.withUnsafeBytes { metadata in
            var reader = ByteReader(UnsafeRawBufferPointer(rebasing: metadata[range]))
            var count = 0
            var size = 0
            var hasLevel = false
            while !reader.atEnd {
                guard let name = try? reader.bytes(count: reader.varintCount()), let value = try? reader.bytes(count: reader.varintCount())
                else { break }
                // The level is added after this check, so it must not reject a copy of a stored entry.
                if !hasLevel, LevelMetadata.mayBeDerived(name: name, value: value) {
                    hasLevel = true
                    continue
                }
                if RepairMark.isMark(name: name, value: value) { continue }
                count += 1
                size += name.count + value.count
            }
            if size > sizeMax { return .metadataTooLarge(size) }
            return count > countMax ? .metadataTooMany(count) : nil
        }
    }

    /// What of these streams may be stored, as it is to be stored.
    func passed(of entries: EntryColumns, _ streams: [PushedEntries.Stream]) -> PushedEntries {
        var out = EntryColumns()
        var kept: [PushedEntries.Stream] = []
        out.reserve(rows: entries.count - bad.count, bytes: entries.lines.count)
        var next = 0
        entries.lines.withUnsafeBytes { lines in
            entries.metadata.withUnsafeBytes { metadata in
                for var stream in streams {
                    let start = out.count
                    for row in stream.rows {
                        if next < bad.count && bad[next] == row {
                            next += 1
                            continue
                        }
                        let line = UnsafeRawBufferPointer(rebasing: lines[entries.lineRange(row)].prefix(cutAt))
                        let pairs = UnsafeRawBufferPointer(rebasing: metadata[entries.metadataRange(row)])
                        out.append(time: entries.timestamps[row], line: line, metadata: pairs)
                    }
                    stream.rows = start..<out.count
                    if !stream.rows.isEmpty { kept.append(stream) }
                }
            }
        }
        return PushedEntries(streams: kept, columns: out)
    }

    private func sentence(_ fault: Fault, _ labels: String, time: Timestamp) -> String {
        switch fault {
        case .tooOld(let oldest):
            "entry for stream '\(labels)' has timestamp too old: \(shown(time)), oldest acceptable timestamp is: \(shown(oldest))"
        case .tooNew: "entry for stream '\(labels)' has timestamp too new: \(shown(time))"
        case .lineTooLong(let count):
            "max entry size '\(limits.maxLineSize)' bytes exceeded for stream '\(labels)' while adding an entry with length '\(count)' bytes"
        case .metadataDisallowed:
            "stream '\(labels)' includes structured metadata, but this feature is disallowed. Please see `limits_config.allow_structured_metadata` or contact your Loki administrator to enable it"
        case .metadataTooLarge(let size):
            "stream '\(labels)' has structured metadata too large: '\(size)' bytes, limit: '\(limits.maxStructuredMetadataSize)' bytes. Please see `limits_config.max_structured_metadata_size` or contact your Loki administrator to increase it"
        case .metadataTooMany(let count):
            "stream '\(labels)' has too many structured metadata labels: '\(count)', limit: '\(limits.maxStructuredMetadataEntriesCount)'. Please see `limits_config.max_structured_metadata_entries_count` or contact your Loki administrator to increase it"
        }
    }

    private func shown(_ time: Timestamp) -> String {
        time == PushJSON.noTimestamp ? "0001-01-01T00:00:00Z" : RFC3339.text(time)
    }
}
