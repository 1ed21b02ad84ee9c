/// A range of an object, read as if it were one of its own.
public final class ObjectPart: ObjectReader {
    private let whole: any ObjectReader
    private let range: Range<Int>

    public init(_ whole: any ObjectReader, _ range: Range<Int>) { (self.whole, self.range) = (whole, range) }

    public func size() throws(ObjectStoreError) -> Int { range.count }

    public func invalidate() { whole.invalidate() }

    public func read(at offset: Int, into buffer: UnsafeMutableRawBufferPointer) throws(ObjectStoreError) {
        try whole.read(at: start(offset, count: buffer.count), into: buffer)
    }

    public func readUncached(_ part: Range<Int>) throws(ObjectStoreError) -> [UInt8] {
        let start = try start(part.lowerBound, count: part.count)
        return try whole.readUncached(start..<start + part.count)
    }

    private func start(_ offset: Int, count: Int) throws(ObjectStoreError) -> Int {
        guard offset >= 0 && offset <= range.count - count else {
            throw ObjectStoreError(.notFound, "the part ends at byte \(range.count), before byte \(offset + count)")
        }
        return range.lowerBound + offset
    }
}
