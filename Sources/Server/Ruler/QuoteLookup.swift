import LogModel
import Rules

/// Reads the quotes and causes of some notices. What it has found can be taken at any moment.
final class QuoteLookup: Sendable {
    private struct Results {
        var quotes: [LineQuery: Quote?] = [:]
        var causes: [CauseQuery: (quote: Quote?, cause: Cause)] = [:]
        var isDone = false
    }

    /// So many alerts are examined at once.
    private static let width = 3

    private let notices: [AlertNotice]
    private let logs: any CauseLogs
    private let results = Monitor(Results())

    init(_ notices: [AlertNotice], in logs: any CauseLogs) {
        self.notices = notices
        self.logs = logs
    }

    /// Returns in time even if a query does not react to its cancellation.
    func run(nanoseconds: Int64) async {
        let timer = Task { try await Task.sleep(for: .nanoseconds(nanoseconds)) }
        let task = Task {
            await read()
            timer.cancel()
        }
        _ = await withTaskCancellationHandler {
            await timer.result
        } onCancel: {
            timer.cancel()
        }
        task.cancel()
    }

    func runBlocking(nanoseconds: Int64) {
        let task = Task { await read() }
        _ = results.wait(nanoseconds: nanoseconds) { $0.isDone ? true : nil }
        task.cancel()
    }

    func apply(to notice: inout AlertNotice) {
        results.withLock { results in
            if let query = notice.lineQuery, let quote = results.quotes[query] {
                notice.setQuote(quote)
            }
            guard let query = notice.causeQuery else { return }
            notice.quote = results.causes[query]?.quote
            var unread = Cause()
            unread.isIncomplete = true
            notice.cause = results.causes[query]?.cause ?? unread
        }
    }

    /// A query that fails only leaves a message without its part, and its cause says so.
    private func read() async {
        var seen = Set<CauseQuery>()
        let queries = notices.compactMap(\.causeQuery).filter { seen.insert($0).inserted }
        var finders: [CauseFinder] = []
        for query in queries {
            do {
                let finder = try CauseFinder(query, in: logs)
                if let finder { finders.append(finder) }
                results.withLock { $0.causes[query] = (nil, finder?.cause ?? Cause()) }
            } catch { continue }
        }
        // Every alert gets its errors before any gets its deployment.
        for step in CauseFinder.Step.allCases { finders = await advance(finders, by: step) }
        for query in notices.compactMap(\.lineQuery) where !Task.isCancelled {
            guard results.withLock({ $0.quotes[query] == nil }) else { continue }
            do {
                let quote = try await query.quote(from: logs)
                results.withLock { $0.quotes[query] = .some(quote) }
            } catch { continue }
        }
        results.change { $0.isDone = true }
    }

    private func advance(_ finders: [CauseFinder], by step: CauseFinder.Step) async -> [CauseFinder]
    {
        await withTaskGroup(of: CauseFinder.self) { group in
            var advanced: [CauseFinder] = []
            for (index, finder) in finders.enumerated() {
                if index >= Self.width, let done = await group.next() { advanced.append(done) }
                _ = group.addTaskUnlessCancelled { [results] in
                    var finder = finder
                    try? await finder.run(step)
                    let found = (finder.quote, finder.cause)
                    results.withLock { $0.causes[finder.query] = found }
                    return finder
                }
            }
            for await done in group { advanced.append(done) }
            return advanced
        }
    }
}
