import LogModel

/// What one node, or all, have seen of a tenant's pushes (docs/format/sources.md).
struct TenantProgress: Equatable, Sendable {
    /// The clocks of a cluster's healthy nodes differ by at most this.
    private static let skewMax = 15 * Timestamp.nanosecondsPerSecond

    var outages: [Outage] = []
    var streams: [StreamKey: StreamProgress] = [:]
    /// The time of the last stored push.
    var storedAt: Timestamp = 0
    /// The rejected streams that the store may not know. The catalog does not get them.
    var unstored: Set<Labels> = []

    var isEmpty: Bool { outages.isEmpty && streams.isEmpty }

    mutating func merge(_ other: TenantProgress) {
        outages += other.outages
        for (key, stream) in other.streams { streams[key, default: StreamProgress()].merge(stream) }
        storedAt = max(storedAt, other.storedAt)
        unstored.formUnion(other.unstored)
    }

    /// Returns it without what a clock has recorded that was ahead: this node's before it was set
    /// back, or a peer's. Rules would wait for lines until those times have come.
    func withoutFuture(at now: Timestamp) -> TenantProgress {
        let latest = now.saturatingAdd(Self.skewMax)
        var past = self
        past.outages.removeAll { $0.end > latest }
        for (key, stream) in streams
        where max(stream.storedAt, stream.rejection?.end ?? .min) > latest {
            past.streams[key] = nil
        }
        if storedAt > latest { past.storedAt = 0 }
        return past
    }

    /// Whether all of the streams are known, and none has had a late push since a time.
    func werePunctual(_ keys: [StreamKey], since: Timestamp) -> Bool {
        let earliest = since.saturatingSubtract(Self.skewMax)
        return keys.allSatisfy { key in
            streams[key].map { $0.storedAt > 0 && $0.lateAt < earliest } ?? false
        }
    }

    /// Returns what has not expired, and does not lie in the future.
    func recent(at now: Timestamp) -> TenantProgress {
        var recent = withoutFuture(at: now)
        recent.outages.removeAll { now.saturatingSubtract($0.end) > Outage.retention }
        recent.streams = recent.streams.compactMapValues { $0.recent(at: now) }
        recent.unstored = unstored.filter { labels in
            streams[StreamKey(labels)]?.rejection.map { now <= $0.retryDeadline } ?? false
        }
        return recent
    }

    /// Returns it with only these streams.
    func selecting(_ keys: some Sequence<StreamKey>) -> TenantProgress {
        var part = TenantProgress(outages: outages, storedAt: storedAt, unstored: unstored)
        for key in keys { part.streams[key] = streams[key] }
        return part
    }
}
