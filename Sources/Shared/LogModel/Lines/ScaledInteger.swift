/// The decimal number `digits / 10^scale`, as a column stores it.
public struct ScaledInteger: Sendable, BitwiseCopyable {
    public var digits: Int64
    public var scale: Int

    public init(digits: Int64, scale: Int) {
        self.digits = digits
        self.scale = scale
    }
}
