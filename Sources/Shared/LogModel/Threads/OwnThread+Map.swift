extension OwnThread {
    /// `body` of each element, in their order, so many at a time. Blocks; the first error ends it. The threads share the caller's budget.
    public static func map<Element: Sendable, Result: Sendable, Failure: Error>(
        _ elements: [Element], threads: Int, _ body: @escaping @Sendable (Element) throws(Failure) -> Result
    ) throws(Failure) -> [Result] {
        if elements.count == 1 { return [try body(elements[0])] }
        let progress = Monitor(MapProgress<Result, Failure>(results: Array(repeating: nil, count: elements.count)))
        let workers = min(threads, elements.count)
        let budget = Budget.current
        progress.change { $0.running = workers }
        for _ in 0..<workers {
            start {
                while let index = progress.withLock({ progress -> Int? in
                    guard progress.failure == nil, progress.next < elements.count else { return nil }
                    defer { progress.next += 1 }
                    return progress.next
                }) {
                    Budget.$current.withValue(budget) {
                        do throws(Failure) {
                            let result = try body(elements[index])
                            progress.withLock { $0.results[index] = result }
                        } catch { progress.withLock { $0.failure = error } }
                    }
                }
                progress.change { $0.running -= 1 }
            }
        }
        let done = progress.wait { $0.running == 0 ? $0 : nil }!
        if let failure = done.failure { throw failure }
        return done.results.map { $0! }
    }
}

private struct MapProgress<Result, Failure: Error> {
    var next = 0
    var running = 0
    var results: [Result?]
    var failure: Failure?
}
