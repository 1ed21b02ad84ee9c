import LogModel

/// Caches a function of a line, for recent lines.
///
/// Frames and exceptions repeat byte for byte, and cost the most because they have no header.
public struct RecentLines<Value: Sendable>: Sendable {
    @usableFromInline var lines: RecentLineNumbers
    @usableFromInline var values: [Value] = []

    /// The number of lookups that found their line.
    public var hitCount: Int { lines.hitCount }

    /// - Parameter extent: what the function ignores in a line. Without it, only lines that seem to
    ///   have no timestamp are kept.
    public init(masking extent: MaskedLine.Extent? = nil) { lines = RecentLineNumbers(extent) }

    @inlinable @inline(__always)
    public mutating func value(of line: UnsafeRawBufferPointer, else compute: () -> Value) -> Value
    {
        guard let (number, isNew) = lines.number(of: line) else { return compute() }
        if isNew {
            if number == 0 { values.removeAll(keepingCapacity: true) }
            values.append(compute())
        }
        return values[number]
    }

    /// Notes that the last value has saved no work.
    public mutating func discountLast() { lines.sample.misses += 1 }
}

/// Numbers the lines of ``RecentLines``, and begins again from 0 when it is full.
@usableFromInline
struct RecentLineNumbers: Sendable {
    private static let bytesMax = 256 << 10
    private static let countMax = 2048
    /// A lookup by shape costs about half of what it saves. So after a sample of lookups that have
    /// mostly missed, the next lines get none.
    private static let sampleCount = 128
    private static let pauseCount = 1024

    private var lines = NumberedTexts()
    private var masked: MaskedLine?
    private(set) var hitCount = 0
    var sample = (lookups: 0, misses: 0)
    private var pause = 0

    init(_ extent: MaskedLine.Extent?) { masked = extent.map(MaskedLine.init) }

    /// Returns nil for a line that is not worth keeping.
    @usableFromInline
    mutating func number(of line: UnsafeRawBufferPointer) -> (number: Int, isNew: Bool)? {
        guard !line.isEmpty, !line.has("{"), line.count <= Self.bytesMax / 16 else { return nil }
        if pause > 0 { pause -= 1 }
        guard pause == 0, var key = masked.take() else {
            return Self.mayRepeat(line) ? number(ofKey: line) : nil
        }
        key.set(line)
        let found = key.bytes.withUnsafeBytes { number(ofKey: $0) }
        masked = key
        sample = (sample.lookups + 1, sample.misses + (found.isNew ? 1 : 0))
        if sample.lookups == Self.sampleCount {
            if sample.misses > Self.sampleCount / 2 { pause = Self.pauseCount }
            sample = (0, 0)
        }
        return found
    }

    private mutating func number(ofKey key: UnsafeRawBufferPointer) -> (number: Int, isNew: Bool) {
        if lines.count == Self.countMax || lines.texts.bytes.count > Self.bytesMax {
            lines = NumberedTexts()
        }
        let found = lines.number(of: key)
        if !found.isNew { hitCount += 1 }
        return found
    }

    private static func mayRepeat(_ line: UnsafeRawBufferPointer) -> Bool {
        Bytes.isSpace(line[0]) || !line.prefix(16).contains(where: Bytes.isDigit)
    }
}
