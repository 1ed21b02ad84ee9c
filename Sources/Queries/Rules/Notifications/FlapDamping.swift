import LogModel

/// Keeps a self-alert firing between the returns of its cause.
///
/// The first recovery resolves it at once. If it soon fires again, it stays until its cause has
/// been absent for three times the longest pause so far.
struct FlapDamping: Sendable {
    private struct Entry {
        /// The monotonic time at which the cause was last present.
        var lastSeen: Int64
        var isPresent = true
        var hold: Int64 = 0
    }

    private static let minute: Int64 = 60 * .nanosecondsPerSecond

    private var entries: [Labels: Entry] = [:]

    /// The longest pause and hold. It is short for a page: an open incident would hide a new one.
    private static func memory(for labels: Labels) -> Int64 {
        let mayPage = labels["severity"] == "page" || labels.has(Substitutes.label)
        return (mayPage ? 15 : 90) * minute
    }

    /// Returns the alerts that must not resolve, although their cause is absent.
    ///
    /// - Parameter present: the firing alerts whose cause is present.
    mutating func update(present: Set<Labels>, at now: Int64) -> Set<Labels> {
        entries = entries.filter { now - $0.value.lastSeen <= Self.memory(for: $0.key) }
        for labels in present {
            let old = entries[labels] ?? Entry(lastSeen: now)
            let hold = old.isPresent ? 0 : max(5 * Self.minute, 3 * (now - old.lastSeen))
            entries[labels] = Entry(lastSeen: now, hold: max(old.hold, hold))
        }
        let absent = entries.filter { !present.contains($0.key) }
        for labels in absent.keys { entries[labels]?.isPresent = false }
        return Set(absent.filter { now - $0.value.lastSeen < $0.value.hold }.keys)
    }
}
