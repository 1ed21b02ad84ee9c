/// Shortens the value of a slot to what a query needs: a text that is no longer, and of which the stages make the same.
///
///     | pattern `<_> "<method> <_>`      GET /cart HTTP/1.1   →   GET 0
///
/// Templates that share an instance share its results.
public protocol SlotExcerpt: AnyObject, Sendable {
    /// Whether it may reject a value. It must then be asked about every value, or the projection does not hold.
    var mayReject: Bool { get }

    /// Returns the length of the excerpt; nil: the line must stay as it is.
    ///
    /// - Parameter output: as long as the value.
    func write(_ value: UnsafeRawBufferPointer, to output: UnsafeMutableRawBufferPointer) -> Int?
}

extension UnsafeMutableRawBufferPointer {
    /// Copies a part of a value to `end`, and advances it.
    @inlinable @inline(__always)
    public func append(_ part: Slice<UnsafeRawBufferPointer>, at end: inout Int) {
        precondition(part.count <= count - end, "an excerpt is longer than its value")
        UnsafeMutableRawBufferPointer(rebasing: self[end...]).copyMemory(from: UnsafeRawBufferPointer(rebasing: part))
        end += part.count
    }
}
