import LogModel

/// Decides when self-alerts fire and resolve, so that those with one cause do so together and share a notification.
///
/// The first alert of a cause fires at once, and takes the pending ones with it. Later changes are collected while any of them still fires.
public struct SelfAlertGrouping: Sendable {
    /// The longest time for which a change is held.
    static let waitMax: Int64 = 60 * .nanosecondsPerSecond

    /// By cause, the monotonic time since which changes are held.
    private var heldSince: [String: Int64] = [:]
    private var damping = FlapDamping()

    public init() {}

    /// Applies the changes that are released to `run`, and returns the time for which its notifications are to be planned.
    ///
    /// - Parameter conditions: all that hold now. An announced alert without a condition resolves, unless it flaps.
    package mutating func update(_ run: inout SelfAlertReport, conditions: [SelfAlertCondition], clock: WallClock) -> Timestamp {
        let time = clock.now()
        if let step = ClockStep(from: run.lastTime, to: time) { run.book.rewind(by: step) }
        let firing = Dictionary(run.book.active.map { ($0.labels, $0) }) { first, _ in first }
        let conditions = conditions.map { condition in
            var condition = condition
            condition.cause = firing[condition.labels]?.cause ?? condition.cause
            return condition
        }
        let present = Set(conditions.map(\.labels))
        let conditionsByCause = Dictionary(grouping: conditions, by: \.cause)
        let watched = conditions.filter { $0.mayFlap && (firing[$0.labels] != nil || $0.state == .due) }
        let damped = damping.update(present: Set(watched.map(\.labels)), at: clock.monotonic())
        let firingByCause = Dictionary(grouping: firing.values.filter { !damped.contains($0.labels) }, by: \.cause)
        let held = exchange(&heldSince, with: [:])
        var found = damped.compactMap { firing[$0] }
        for index in found.indices { found[index].annotate("sigyn_flapping", "The cause is gone for now, but it has returned before") }
        for cause in Set(conditionsByCause.keys).union(firingByCause.keys) {
            let current = conditionsByCause[cause] ?? []
            let continuing = current.filter { firing[$0.labels] != nil }
            let starting = current.filter { firing[$0.labels] == nil && $0.state != .observed }
            let isDue = starting.contains { $0.state == .due }
            let ending = (firingByCause[cause] ?? []).filter { !present.contains($0.labels) }
            found += continuing.compactMap { $0.summary == nil ? firing[$0.labels] : $0.alert }
            if !isDue && ending.isEmpty { continue }

            let since = held[cause] ?? clock.monotonic()
            if !continuing.isEmpty && clock.monotonic() - since < Self.waitMax {
                heldSince[cause] = since
                found += ending
            } else if isDue {
                found += starting.map(\.alert)
            }
        }
        run.book.take(found, at: time, pendingTime: 0)
        run.lastTime = time
        return time
    }
}
