/// Objects that are numbered consecutively and deleted from the front, as those of a WAL or a journal are.
///
/// In a versioned bucket each deleted one leaves a delete marker, and a listing walks over all markers after its start.
public enum NumberedObjects {
    /// So many absent numbers in a row mean that the earlier ones are deleted. It is also the limit for concurrent deletions, which can leave
    /// a shorter gap when they are interrupted.
    public static let gap = 8

    /// Finds the objects up to `last` by listing from ever earlier numbers. The cost depends on how many are left, not on how many there were.
    ///
    /// - Parameter list: returns the numbers in use after the given one, ascending.
    /// - Returns: also the number after which the final listing began.
    public static func remaining<Failure>(through last: UInt64, list: (UInt64) throws(Failure) -> [UInt64]) throws(Failure)
        -> (after: UInt64, numbers: [UInt64])
    {
        var span = min(last, UInt64(gap))
        while true {
            let start = last - span
            let numbers = try list(start).filter { $0 <= last }
            guard start > 0, let first = numbers.first, first - start <= gap else { return (start, numbers) }
            span += min(span, start)
        }
    }
}
