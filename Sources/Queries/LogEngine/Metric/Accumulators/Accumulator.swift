import LogModel

/// The state of a range aggregation for one group and pane. Workers, peers and the result cache all exchange these states.
protocol Accumulator: Sendable {
    /// The state without samples.
    init()
    init(_ reader: inout ByteReader) throws(FormatError)

    var isEmpty: Bool { get }
    /// Its memory besides its own size.
    var heapBytes: Int { get }

    mutating func add(_ samples: UnsafeBufferPointer<Sample>)
    mutating func merge(_ other: Self)
    /// Replaces the single samples that it holds by a summary.
    mutating func compact()
    /// Appends it in the format of docs/format/peers.md.
    func encode(_ out: inout [UInt8])
}

extension Accumulator {
    mutating func compact() {}
}

/// A state of fixed size is encoded as its fields, each of 8 bytes.
extension Accumulator where Self: BitwiseCopyable {
    init(_ reader: inout ByteReader) throws(FormatError) {
        self = try reader.bytes(count: MemoryLayout<Self>.size).loadUnaligned(as: Self.self)
    }

    var heapBytes: Int { 0 }

    func encode(_ out: inout [UInt8]) { withUnsafeBytes(of: self) { out += $0 } }
}

/// What rows add to the state of their group and pane.
struct Sample: BitwiseCopyable {
    var group: Int32
    var pane: Int32
    /// The unwrapped number, the ``ValueHash`` of a counted label, or the bytes of the lines.
    var value: Double
    /// Above 1 only for counts and quantiles.
    var rows = 1
    var time: Timestamp = 0
    /// The ``ScanUnit/arrival`` of its block, which orders samples of one time.
    var arrival = 0
}

/// The window of one point, which is open at its start and closed at its end.
struct RangeWindow {
    let end: Timestamp
    let range: Int64

    var seconds: Double { Double(range) / 1e9 }
}

/// The samples that wait to be added together. One worker uses it, so appending checks only the capacity.
final class SampleBuffer {
    static let capacity = 512

    private let storage = UnsafeMutablePointer<Sample>.allocate(capacity: capacity)
    @exclusivity(unchecked) private(set) var count = 0

    deinit { storage.deallocate() }

    var samples: UnsafeBufferPointer<Sample> { UnsafeBufferPointer(start: storage, count: count) }

    @inline(__always)
    func append(_ sample: Sample) {
        precondition(count < Self.capacity)
        storage[count] = sample
        count += 1
    }

    func removeAll() { count = 0 }
}
