/// The bytes of a WAL file, of which only the part that is being parsed is in memory.
public final class WALWindow<Failure: Error> {
    private static var loadBytesMin: Int { 1 << 20 }

    public let size: Int
    private let load: (Range<Int>) throws(Failure) -> [UInt8]
    private var start = 0
    private var loaded: [UInt8] = []

    /// - Parameter load: returns exactly the bytes of the range.
    public init(size: Int, load: @escaping (Range<Int>) throws(Failure) -> [UInt8]) { (self.size, self.load) = (size, load) }

    /// Returns a range within the file. The indices of the slice are not offsets in the file.
    public func bytes(_ range: Range<Int>) throws(Failure) -> ArraySlice<UInt8> {
        if range.lowerBound < start || range.upperBound > start + loaded.count {
            loaded = []
            start = range.lowerBound
            loaded = try load(start..<min(size, start + max(range.count, Self.loadBytesMin)))
        }
        return loaded[range.lowerBound - start..<range.upperBound - start]
    }
}

extension WALWindow {
    /// Wraps a file that is in memory already.
    public convenience init(_ bytes: [UInt8]) {
        self.init(size: bytes.count) { Array(bytes[$0]) }
        loaded = bytes
    }
}
