/// Arithmetic on times and durations from input, where an overflow must not trap.
extension Int64 {
    /// Converts Unix milliseconds to a ``Timestamp``; nil if it is out of range (before 1677 or after 2262).
    public init?(unixMilliseconds: Int64) {
        let (product, overflow) = unixMilliseconds.multipliedReportingOverflow(by: 1_000_000)
        if overflow { return nil }
        self = product
    }

    /// Converts Unix seconds and a fraction to a ``Timestamp``; nil if it is out of range.
    @inlinable public init?(unixSeconds: Int64, nanoseconds: Int64) {
        let whole = unixSeconds.multipliedReportingOverflow(by: .nanosecondsPerSecond)
        let sum = whole.partialValue.addingReportingOverflow(nanoseconds)
        if whole.overflow || sum.overflow { return nil }
        self = sum.partialValue
    }

    /// Returns the sum, clamped to the range of `Int64`.
    @inlinable public func saturatingAdd(_ other: Int64) -> Int64 {
        let (sum, overflow) = addingReportingOverflow(other)
        return overflow ? (other < 0 ? .min : .max) : sum
    }

    /// Returns the difference, clamped to the range of `Int64`.
    @inlinable public func saturatingSubtract(_ other: Int64) -> Int64 {
        let (difference, overflow) = subtractingReportingOverflow(other)
        return overflow ? (other < 0 ? .max : .min) : difference
    }

    /// Returns the product, clamped to the range of `Int64`.
    @inlinable public func saturatingMultiply(by factor: Int64) -> Int64 {
        let (product, overflow) = multipliedReportingOverflow(by: factor)
        return overflow ? ((self < 0) == (factor < 0) ? .max : .min) : product
    }
}
