/// A range of an object, read as if it were one of its own.
public final class ObjectPart: ObjectReader {
    private let whole: any ObjectReader
    private let range: Range<Int>

    public init(_ whole: any ObjectReader, _ range: Range<Int>) { (self.whole, self.range) = (whole, range) }

    public func size() throws(ObjectStoreError) -> Int { range.count }

    public func invalidate() { whole.invalidate() }

    public func read(at offset: Int, into buffer: UnsafeMutableRawBufferPointer) throws(ObjectStoreError) {
        guard offset >= 0 && offset <= range.count - buffer.count else {
            throw ObjectStoreError(.notFound, "the part ends at byte \(range.count), before byte \(offset + buffer.count)")
        }
        try whole.read(at: range.lowerBound + offset, into: buffer)
    }
}
