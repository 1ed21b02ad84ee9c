import LogModel

/// The time that a line of a whole file gets if it states none.
public struct AssumedTime: Sendable {
    public var time: Timestamp
    /// Whether it is the time of an earlier line, rather than of the file.
    public var isInherited: Bool
    /// Whether the line has a timestamp that was ignored because it is in the future.
    public var replacesFutureTime = false

    public init(_ time: Timestamp, isInherited: Bool) {
        self.time = time
        self.isInherited = isInherited
    }
}
