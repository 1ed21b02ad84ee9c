import LogModel
import LogScan

/// Tests whether an error is logged at the very moments of some failures.
///
/// The same moments at earlier times are the control: a frequent error is near those too.
struct Coincidence: Sendable {
    private static let second = Int64.nanosecondsPerSecond
    /// Within one process, and between logs that have whole seconds.
    private static let tolerances = [second / 100, second]
    /// Whole seconds, so that rounded timestamps meet as often as they do without a shift.
    private static let controlShifts = [7, 14, 21, 28].map { $0 * second }

    /// The failures, and then each control.
    private let moments: [[Timestamp]]
    /// From each moment to the nearest occurrence.
    private var distances: [[Int64]]

    /// - Parameter start: if given, the controls are before it.
    init(failures: [Timestamp], controlsBefore start: Timestamp? = nil) {
        let newest = failures.max() ?? 0
        let age = max(0, newest.saturatingSubtract(start ?? newest))
        let shifts = [0] + Self.controlShifts.map { $0.saturatingAdd(age - age % Self.second) }
        moments = shifts.map { shift in failures.map { $0.saturatingSubtract(shift) } }
        distances = moments.map { $0.map { _ in .max } }
    }

    /// The times whose occurrences must be added.
    var ranges: [TimeRange] {
        moments.compactMap { times in
            guard let first = times.min(), let last = times.max() else { return nil }
            return TimeRange(
                first: first.saturatingSubtract(Self.second), last: last.saturatingAdd(Self.second))
        }.without([])
    }

    /// - Parameter times: ascending.
    mutating func add(_ times: ArraySlice<Timestamp>) {
        for (round, moments) in moments.enumerated() {
            for (index, moment) in moments.enumerated() {
                let next = times.partition { $0 < moment }
                let after = times[next...].first?.saturatingSubtract(moment) ?? .max
                let before = times[..<next].last.map(moment.saturatingSubtract) ?? .max
                distances[round][index] = min(distances[round][index], before, after)
            }
        }
    }

    var failureCount: Int { moments[0].count }

    /// Whether most failures have an occurrence, be it by chance.
    var coversMost: Bool { Self.tolerances.contains { matches(within: $0)[0] >= majority } }

    /// Whether most failures have an occurrence, and chance does not explain that.
    var isSignificant: Bool {
        Self.tolerances.map(matches).contains { counts in
            let chance = counts.dropFirst().reduce(0, +) / Double(Self.controlShifts.count)
            return Excess.isSignificant(counts[0], expected: chance, minimum: majority)
        }
    }

    /// Whether it is significant with enough failures to rule out a stray occurrence.
    var isCertain: Bool { Double(failureCount) >= Excess.countMin && isSignificant }

    private var majority: Double { Double(failureCount / 2 + 1) }

    private func matches(within tolerance: Int64) -> [Double] {
        distances.map { round in Double(round.count { $0 <= tolerance }) }
    }
}
