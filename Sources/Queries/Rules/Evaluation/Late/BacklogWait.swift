import LogModel
import LokiAPI

/// Why a rule's latest windows are not decided.
public struct Undecided: Equatable, Sendable {
    /// The first such evaluation time.
    public var since: Timestamp
    public var reason: String

    var json: [UInt8] {
        var object = JSONObject()
        object.string("since", TimeText.rfc3339(since))
        object.string("reason", reason)
        return object.closed
    }
}

/// Limits how long one rule waits for lines.
struct BacklogWait: Sendable {
    /// The only part that is stored, for the API of other nodes.
    var undecided: Undecided?
    /// The first evaluation after the server was away. Earlier steps have had no chance to fill.
    private var resumedAt: Timestamp?
    /// Since when current lines arrive although there is a backlog.
    private var flowingSince: Timestamp?
    /// Recorded series are stored some time after the lines that they have waited for.
    private var lingering: (debts: [Coverage.Debt], until: Timestamp)?
    /// The same for the series that wait for late sources, whose debts change with each evaluation.
    private var recentLate: [(debts: [Coverage.Debt], until: Timestamp)] = []

    /// Agents retry within this time.
    private static let retryTime: Int64 = 60 * .nanosecondsPerSecond
    private static let recordingTime: Int64 = 10 * .nanosecondsPerSecond

    /// Returns the tick with the debts that the rule still waits for.
    ///
    /// - Parameter outlastsSilence: the wait has no limit while no lines arrive at all.
    mutating func applied(to tick: LateTick, of rule: CompiledRule, outlastsSilence: Bool) async
        -> LateTick
    {
        var tick = tick
        if tick.previous ?? .min > tick.time { self = BacklogWait() }
        let pause = tick.time.saturatingSubtract(tick.previous ?? tick.time) - tick.interval
        if resumedAt == nil || pause > Self.retryTime { resumedAt = tick.time }
        if rule.readsSeries { linger(&tick) }
        await tick.coverage.readStreams(of: rule, tick)
        let isFlowing = tick.coverage.hasBacklog && !tick.coverage.promptStreams.isEmpty
        if isFlowing || !outlastsSilence, tick.oldestStep > resumedAt ?? .max {
            tick.coverage.giveUp(before: tick.oldestStep)
        }
        flowingSince = isFlowing ? flowingSince ?? tick.time : nil
        tick.lastingBacklogSince = flowingSince.flatMap {
            tick.time - $0 >= Self.retryTime ? $0 : nil
        }
        undecided = tick.coverage.debts.first.map { Undecided(since: $0.step, reason: $0.reason) }
        return tick
    }

    func write(to object: inout JSONObject) {
        guard let undecided else { return }
        object.int("since", Int(undecided.since))
        object.string("reason", undecided.reason)
    }

    mutating func restore(_ json: JSONValue) throws(FormatError) {
        guard let reason = try json.optional("reason", \.string) else { return }
        undecided = Undecided(since: try json.time("since"), reason: reason)
    }

    private mutating func linger(_ tick: inout LateTick) {
        let late = tick.coverage.debts.filter(\.isLate)
        recentLate.removeAll { [time = tick.time] in $0.until <= time }
        let earlier = recentLate.flatMap(\.debts)
        if !late.isEmpty {
            recentLate.append((late, tick.time + tick.interval + Self.recordingTime))
        }
        if tick.coverage.hasBacklog {
            lingering = (tick.coverage.debts, tick.time + 2 * tick.interval + Self.recordingTime)
        } else if let lingering, tick.time < lingering.until {
            tick.coverage.add(lingering.debts)
        } else {
            lingering = nil
        }
        tick.coverage.add(earlier)
    }
}
