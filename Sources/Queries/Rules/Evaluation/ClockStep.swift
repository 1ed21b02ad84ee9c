import LogModel

/// A backward step of the clock, or a move to a node whose clock is behind (decision 0081).
///
/// State compares its times to decide what is due. A time in the future would look newer than any
/// later change, so that a resolution would count as sent.
struct ClockStep {
    /// The corrected time of the last evaluation.
    let present: Timestamp
    private let length: Int64

    /// Returns nil if the next evaluation is later than the last one.
    init?(from last: Timestamp?, to next: Timestamp) {
        guard let last, last >= next else { return nil }
        present = next.saturatingSubtract(1)
        length = last.saturatingSubtract(present)
    }

    /// A time in the future keeps its age. Any other may be from before the clock went wrong.
    func corrected(_ time: Timestamp) -> Timestamp {
        time > present ? min(present, time.saturatingSubtract(length)) : time
    }

    /// Corrects times that are compared with each other. They keep their order, and two that are a
    /// nanosecond apart stay so, which a ``Withdrawal`` relies on.
    func corrections(of times: [Timestamp]) -> [Timestamp: Timestamp] {
        var corrections: [Timestamp: Timestamp] = [:]
        var later: (old: Timestamp, new: Timestamp)?
        for time in Set(times).sorted(by: >) {
            var new = corrected(time)
            if let later {
                let gap = later.old.saturatingSubtract(time)
                let latest = later.new.saturatingSubtract(min(gap, 2))
                new = gap == 1 ? latest : min(new, latest)
            }
            corrections[time] = new
            later = (time, new)
        }
        return corrections
    }
}

extension Alert {
    mutating func rewind(by step: ClockStep) {
        // These follow the lines' timestamps, so they must not pull the others back.
        missingSince = state == .firing ? nil : missingSince.map { min($0, step.present) }
        valueAt = valueAt.map { min($0, step.present) }
        onset = onset.map { min($0, step.present) }
        let changes = [activeAt, firedAt, resolvedAt]
        let corrections = step.corrections(of: changes.compactMap(\.self) + lastSentAt.values)
        let corrected = { (time: Timestamp) in corrections[time] ?? time }
        activeAt = corrected(activeAt)
        firedAt = firedAt.map(corrected)
        resolvedAt = resolvedAt.map(corrected)
        lastSentAt = lastSentAt.mapValues(corrected)
        incidentOpenedAt = incidentOpenedAt.mapValues(step.corrected)
    }
}

extension ActiveAlerts {
    mutating func rewind(by step: ClockStep) {
        for labels in Array(alerts.keys) { update(labels) { $0.rewind(by: step) } }
    }
}

extension GroupRun {
    mutating func rewind(by step: ClockStep) {
        failures.rewind(by: step)
        for index in abandoned.indices { abandoned[index].rewind(by: step) }
        for index in rules.indices { rules[index].kind.book.rewind(by: step) }
    }
}
