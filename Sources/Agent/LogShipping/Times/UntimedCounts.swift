import LogParsing

/// Counts the entries of whole files that have no known time, except blank lines.
public struct UntimedCounts: Equatable, Sendable {
    /// Entries that got the time of their file, or the time at which a pipe was read.
    public private(set) var withInputTime = 0
    /// Entries that got the time of an earlier line.
    public private(set) var inherited = 0
    /// Entries of both kinds whose timestamp is in the future.
    public private(set) var inFuture = 0

    public init() {}

    public var total: Int { withInputTime + inherited }

    mutating func add(_ assumed: AssumedTime) {
        if assumed.isInherited { inherited += 1 } else { withInputTime += 1 }
        if assumed.replacesFutureTime { inFuture += 1 }
    }

    public mutating func add(_ other: UntimedCounts) {
        withInputTime += other.withInputTime
        inherited += other.inherited
        inFuture += other.inFuture
    }

    /// `5 entries have no known time, and got the file's modification time`; nil if there are none.
    ///
    /// - Parameter inputTime: names the time of the input.
    public func summary(inputTime: String) -> String? {
        guard total > 0 else { return nil }
        let earlier = "the time of an earlier line"
        var text = total == 1 ? "1 entry has no known time" : "\(total) entries have no known time"
        if inherited > 0 && withInputTime > 0 {
            text += ": \(withInputTime) got \(inputTime), and \(inherited) \(earlier)"
        } else {
            text += ", and got \(inherited > 0 ? earlier : inputTime)"
        }
        guard inFuture > 0 else { return text }
        return text + "; the timestamp of \(inFuture) is in the future: set TZ to the writer's zone"
    }
}
