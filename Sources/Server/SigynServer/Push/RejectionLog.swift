import LogModel
import LogStorage
import Logging
import Synchronization

/// Remembers rejected pushes for the web UI, and reports them in the server's log, since many clients ignore an error.
///
/// The first rejection of a source is logged at once, and later ones at most once a minute, with their counts.
final class RejectionLog: Sendable {
    private struct Kept {
        var total: Rejection
        var loggedEntries = 0
        var loggedRequests = 0
        var loggedAt: Timestamp?
    }

    private struct State {
        var kept: [Rejection.Source: Kept] = [:]
        /// Messages of all sources together.
        var messages = TokenBucket(rate: RejectionLog.messagesPerSecond, burst: RejectionLog.messagesBurst, now: 0)
    }

    /// A source is forgotten this long after its last rejection.
    static let retention: Int64 = 24 * 3600 * .nanosecondsPerSecond
    static let logInterval: Int64 = 60 * .nanosecondsPerSecond
    static let sourcesMax = 1000
    static let messagesBurst = 30.0
    private static let messagesPerSecond = 0.5
    private static let messageLengthMax = 500
    private static let removedMessage = "the message was removed by a delete request"
    /// From here on, an error of the JSON decoder quotes the body.
    private static let quotation = ", error found in #"

    private let log: Logger
    private let state = Mutex(State())

    init(log: Logger) { self.log = log }

    func record(_ source: Rejection.Source, entries: Int, message: String, now: Timestamp) {
        let rejection = Rejection(source: source, entries: entries, requests: 1, first: now, last: now, message: Self.shortened(message))
        let unlogged = state.withLock { state -> Rejection? in
            var kept = Kept(total: rejection)
            if let known = state.kept[source], Self.isRecent(known.total, now: now) {
                kept = known
                kept.total.merge(rejection)
            } else if state.kept.count >= Self.sourcesMax {
                Self.evict(from: &state.kept)
            }
            defer { state.kept[source] = kept }
            let isDue = kept.loggedAt.map { now.saturatingSubtract($0).magnitude >= Self.logInterval } ?? true
            guard isDue, state.messages.take(1, now: now) else { return nil }
            var unlogged = rejection
            unlogged.entries = kept.total.entries - exchange(&kept.loggedEntries, with: kept.total.entries)
            unlogged.requests = kept.total.requests - exchange(&kept.loggedRequests, with: kept.total.requests)
            kept.loggedAt = now
            return unlogged
        }
        if let unlogged { write(unlogged) }
    }

    func recent(now: Timestamp) -> [Rejection] {
        state.withLock { $0.kept.values.map(\.total) }.filter { Self.isRecent($0, now: now) }
    }

    /// Removes the messages of a tenant, which may quote labels and metadata that a delete request erases. The counts stay.
    func removeMessages(of tenant: String) {
        state.withLock { state in
            for source in Array(state.kept.keys) where source.tenant == tenant { state.kept[source]?.total.message = Self.removedMessage }
        }
    }

    private static func isRecent(_ rejection: Rejection, now: Timestamp) -> Bool { now.saturatingSubtract(rejection.last) < retention }

    /// Removes the older half of the tenant with the most sources, so that one tenant cannot push out the others.
    private static func evict(from kept: inout [Rejection.Source: Kept]) {
        let byTenant = Dictionary(grouping: kept.values.map(\.total), by: \.source.tenant)
        let newest = { (rejections: [Rejection]) in rejections.lazy.map(\.last).max() ?? .min }
        guard let largest = byTenant.values.max(by: { ($0.count, newest($1)) < ($1.count, newest($0)) }) else { return }
        for rejection in largest.sorted(by: { $0.last < $1.last }).prefix((largest.count + 1) / 2) { kept[rejection.source] = nil }
    }

    private static func shortened(_ message: String) -> String {
        let start = String(message.unicodeScalars.prefix(messageLengthMax))
        return String(start.firstRange(of: quotation).map { start[..<$0.lowerBound] } ?? start.prefix { $0 != "\n" })
    }

    private func write(_ rejection: Rejection) {
        let entries = rejection.entries > 0 ? "\(rejection.entries)" : ""
        let details = ["requests": "\(rejection.requests)", "entries": entries, "error": rejection.message]
        log.warning("push rejected", metadata: rejection.source.logMetadata(with: details))
    }
}
