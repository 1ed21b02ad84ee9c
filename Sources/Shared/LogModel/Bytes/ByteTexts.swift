/// Many short byte strings in one buffer: a few bytes each beside their own, and no object.
public struct ByteTexts: Equatable, Sendable {
    public private(set) var bytes: [UInt8] = []
    private var ends: [UInt32] = []

    public init() {}

    public var count: Int { ends.count }

    /// Makes room for a total of so many texts and bytes.
    public mutating func reserveCapacity(texts: Int, bytes total: Int) {
        ends.reserveCapacity(texts)
        bytes.reserveCapacity(total)
    }

    public mutating func append(_ text: some Collection<UInt8>) {
        bytes.append(contentsOf: text)
        ends.append(UInt32(bytes.count))
    }

    /// Appends the text that `write` writes, which returns its length.
    @inline(__always)
    public mutating func append(atMost limit: Int, _ write: (UnsafeMutablePointer<UInt8>) -> Int) {
        if limit > 0 { bytes.append(atMost: limit, write) }
        ends.append(UInt32(bytes.count))
    }

    /// Keeps the capacity.
    public mutating func removeAll() {
        bytes.removeAll(keepingCapacity: true)
        ends.removeAll(keepingCapacity: true)
    }

    /// Appends a text that consists of the first `shared` bytes of the last one, and `rest`.
    public mutating func append(_ rest: UnsafeRawBufferPointer, afterPrefixOfLast shared: Int) {
        let last = ends.isEmpty ? 0..<0 : range(count - 1)
        precondition(shared <= last.count, "the last text is shorter than the prefix")
        bytes.append(atMost: shared + rest.count) { out in
            // The last text ends where this one begins.
            out.update(from: out - last.count, count: shared)
            UnsafeMutableRawBufferPointer(start: out + shared, count: rest.count).copyMemory(from: rest)
            return shared + rest.count
        }
        ends.append(UInt32(bytes.count))
    }

    public func range(_ index: Int) -> Range<Int> {
        (index == 0 ? 0 : Int(ends[index - 1]))..<Int(ends[index])
    }

    public func string(_ index: Int) -> String { String(decoding: bytes[range(index)], as: UTF8.self) }

    public func withBytes<T>(_ index: Int, _ body: (UnsafeRawBufferPointer) throws -> T) rethrows -> T {
        try bytes.withUnsafeBytes { try body(UnsafeRawBufferPointer(rebasing: $0[range(index)])) }
    }

    /// Where a text stands, of texts that ascend in byte order; nil: nowhere.
    ///
    /// - Parameter among: the texts that ascend, if not all do.
    public func position(of text: String, among: Range<Int>? = nil) -> Int? {
        let among = among ?? 0..<count
        let at = among.partition { bytes[range($0)].lexicographicallyPrecedes(text.utf8) }
        return at < among.upperBound && bytes[range(at)].elementsEqual(text.utf8) ? at : nil
    }

    public var memoryBytes: Int { bytes.count + ends.count * 4 }
}
