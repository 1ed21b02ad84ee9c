import LogModel
import Rules

/// Looks up the lines that one tenant's notifications quote. No failure stops a notification.
struct QuoteReader: Sendable {
    /// A digest says little without its headlines, so it waits longer than an alert.
    private static let alertWait: Int64 = 5 * .nanosecondsPerSecond
    private static let digestWait: Int64 = 15 * .nanosecondsPerSecond

    /// Returns nil if no line matches.
    let find: @Sendable (LineQuery) async throws -> Quote?
    let clock: WallClock

    /// Adds the quotes to the notifications of one evaluation.
    func addQuotes(to notifications: inout [Notification], interval: Int64) async {
        let hasAlerts = notifications.contains { !$0.isDigest }
        let wait = hasAlerts ? min(interval, Self.alertWait) : Self.digestWait
        let deadline = clock.monotonic() + wait
        var found: [(query: LineQuery, result: Result<Quote?, any Error>)] = []
        for (number, notification) in notifications.enumerated() {
            var room = notification.isDigest ? Int.max : ChatMessage.entriesMax
            for (index, notice) in notification.notices.enumerated() {
                guard let query = notice.lineQuery else { continue }
                var result = found.first { $0.query == query }?.result
                if result == nil && room > 0 && clock.monotonic() < deadline {
                    found.append((query, await read(query)))
                    result = found.last?.result
                }
                room -= 1
                if case .success(let quote) = result {
                    notifications[number].notices[index].setQuote(quote)
                } else if !notification.isDigest {
                    notifications[number].notices[index].lineQuery = nil
                }
            }
        }
    }

    /// Reads the quotes of waiting notices again, because their lines may have been erased or
    /// masked. Blocks for a few seconds at most; what is unread by then has no quote.
    func refreshed(_ notices: [AlertNotice]) -> [AlertNotice] {
        guard notices.contains(where: { $0.lineQuery != nil }) else { return notices }
        var bare = notices
        for index in bare.indices { bare[index].forgetQuote() }
        let progress = Monitor((notices: bare, isDone: false))
        let task = Task {
            for (index, notice) in notices.enumerated() where !Task.isCancelled {
                guard let query = notice.lineQuery else { continue }
                guard case .success(let quote) = await read(query) else { continue }
                progress.withLock { $0.notices[index].setQuote(quote) }
            }
            progress.change { $0.isDone = true }
        }
        defer { task.cancel() }
        let wait = notices[0].event == nil ? Self.alertWait / 2 : Self.alertWait
        _ = progress.wait(nanoseconds: wait) { $0.isDone ? true : nil }
        return progress.withLock { $0.notices }
    }

    private func read(_ query: LineQuery) async -> Result<Quote?, any Error> {
        do { return .success(try await find(query)) } catch { return .failure(error) }
    }
}
