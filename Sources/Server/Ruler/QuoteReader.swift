import LogModel
import Rules

/// Adds quotes and causes to the notifications of one group. No failure stops a notification.
struct QuoteReader: Sendable {
    /// Together they stay below the five seconds by which a page may be delayed.
    struct Allowances: Sendable {
        let ofGroups = WaitAllowance(milliseconds: 3000)
        let ofReceivers = WaitAllowance(milliseconds: 1500)
    }

    /// A digest says little without its headlines, so it waits longer than an alert.
    private static let digestWait: Int64 = 15 * .nanosecondsPerSecond

    let logs: any CauseLogs
    let group: String
    let allowances: Allowances
    let clock: WallClock

    /// Completes the notifications of one evaluation.
    func addQuotes(to notifications: inout [Notification]) async {
        for index in notifications.indices { notifications[index].limitCauseQueries() }
        let notices = notifications.flatMap(\.notices)
        guard notices.contains(where: \.readsLines) else { return }
        let lookup = QuoteLookup(notices, in: logs)
        if notifications.allSatisfy(\.isDigest) {
            await lookup.run(nanoseconds: Self.digestWait)
        } else {
            let start = clock.monotonic()
            await lookup.run(nanoseconds: allowances.ofGroups.remaining(for: group, at: start))
            allowances.ofGroups.spend(for: group, from: start, to: clock.monotonic())
        }
        for number in notifications.indices {
            for index in notifications[number].notices.indices {
                lookup.apply(to: &notifications[number].notices[index])
            }
        }
    }

    /// Reads the lines of waiting notices again, because they may have been erased or masked.
    /// Blocks the receiver's queue briefly; what is unread by then is left out.
    func refreshed(_ notices: [AlertNotice], for receiver: String) -> [AlertNotice] {
        guard notices.contains(where: \.readsLines) else { return notices }
        let lookup = QuoteLookup(notices, in: logs)
        let start = clock.monotonic()
        lookup.runBlocking(nanoseconds: allowances.ofReceivers.remaining(for: receiver, at: start))
        allowances.ofReceivers.spend(for: receiver, from: start, to: clock.monotonic())
        return notices.map { notice in
            var current = notice
            current.forgetQuote()
            lookup.apply(to: &current)
            return current
        }
    }
}

extension Notification {
    /// A message shows only its first alerts, the firing ones first, and a pager gets one more incident for the rest.
    fileprivate mutating func limitCauseQueries() {
        let asking = notices.indices.filter { notices[$0].causeQuery != nil }
        let ordered =
            asking.filter { !notices[$0].isResolved } + asking.filter { notices[$0].isResolved }
        for index in ordered.dropFirst(ChatMessage.entriesMax + 1) {
            notices[index].causeQuery = nil
        }
    }
}
