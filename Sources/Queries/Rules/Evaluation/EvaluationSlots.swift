import LogModel

/// When a group is evaluated: at every multiple of its interval since 1970, shifted by a part of the interval that its name decides, so
/// that groups do not all come at once and each comes at the same times after a restart.
public struct EvaluationSlots: Equatable, Sendable {
    public let interval: Int64
    public let offset: Int64

    /// Ten years: longer ones would leave the times there are.
    public static let intervalMax: Int64 = 3_650 * 86_400 * .nanosecondsPerSecond

    /// - Parameter interval: nanoseconds, above 0.
    public init(interval: Int64, tenant: String, namespace: String, group: String) {
        self.interval = min(max(1, interval), Self.intervalMax)
        var name: [UInt8] = []
        for text in [tenant, namespace, group] { name += Array(text.utf8) + [0] }
        let share = Double(CRC32C.checksum(name)) / Double(1 << 32 as UInt64)
        // Whole milliseconds: series are stored with them.
        offset = Int64(share * Double(self.interval)) / 1_000_000 * 1_000_000
    }

    /// The first time above `time`.
    public func next(after time: Timestamp) -> Timestamp {
        let shifted = time - offset
        let (quotient, rest) = shifted.quotientAndRemainder(dividingBy: interval)
        return (rest < 0 ? quotient : quotient + 1) * interval + offset
    }
}
