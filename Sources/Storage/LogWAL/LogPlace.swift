/// A place in a server's log.
public struct LogPlace: Equatable, Comparable, Sendable {
    /// Of the file.
    public var number: UInt64
    /// How much of the file stands before it.
    public var length: Int

    public init(number: UInt64, length: Int) {
        self.number = number
        self.length = length
    }

    public static func < (a: Self, b: Self) -> Bool { (a.number, a.length) < (b.number, b.length) }
}
