import Glibc
import LogModel

/// Counts durations in logarithmic buckets, each within 2 % of the value that stands for it.
///
/// Those values are every second one of the engine's quantile sketch, so compacting them there adds
/// no error.
public struct DurationHistogram: Sendable {
    /// Locates an encoded histogram.
    public struct Place: Sendable, Equatable {
        public var start: UInt32 = 0
        /// 0 without durations.
        public var byteCount: UInt16 = 0
        public var lowestBucket: UInt16 = 0

        public init() {}

        public var bytes: Range<Int> { Int(start)..<Int(start) + Int(byteCount) }
    }

    /// Bucket 0 is the duration 0, and the last ones are beyond that of any `Int64`.
    public static let bucketCount = 1152
    private static let bucketOfOneSecond = 347
    private static let error = 0.02
    private static let gamma = (1 + error / 2) / (1 - error / 2)
    private static let logOfWidth = 2 * log(gamma)
    /// A greater count follows its bin.
    private static let inlineCountMax = 3

    private var counts = [UInt32](repeating: 0, count: DurationHistogram.bucketCount)
    /// One bit for each bucket with a count.
    private var used = [UInt64](repeating: 0, count: DurationHistogram.bucketCount / 64)

    public static func bucket(microseconds: Int64) -> Int {
        if microseconds <= 0 { return 0 }
        let scaled = Double(microseconds) / 1e6 * (1 + error) * (gamma + 1) / 2
        return Int((log(scaled) / logOfWidth).rounded(.up)) - 1 + bucketOfOneSecond
    }

    public static func seconds(of bucket: Int) -> Double {
        bucket == 0 ? 0 : 2 * exp(Double(bucket - bucketOfOneSecond) * logOfWidth) / (gamma + 1)
    }

    @inline(__always)
    mutating func add(_ bucket: Int, count: Int) {
        counts[bucket] &+= UInt32(truncatingIfNeeded: count)
        used[bucket >> 6] |= 1 &<< UInt64(bucket & 63)
    }

    mutating func add(_ place: Place, in bins: [UInt8]) {
        Self.forEachBin(of: place, in: bins) { add($0, count: $1) }
    }

    /// Appends the encoded histogram, and empties this one.
    mutating func drain(to bins: inout [UInt8]) -> Place {
        var place = Place()
        place.start = UInt32(bins.count)
        var previous = -1
        for word in used.indices where used[word] != 0 {
            var bits = exchange(&used[word], with: 0)
            while bits != 0 {
                let bucket = word << 6 + bits.trailingZeroBitCount
                bits &= bits - 1
                if previous < 0 {
                    place.lowestBucket = UInt16(bucket)
                    previous = bucket - 1
                }
                let count = Int(exchange(&counts[bucket], with: 0))
                let gap = bucket - exchange(&previous, with: bucket) - 1
                bins.append(varint: gap << 2 | (count > Self.inlineCountMax ? 0 : count))
                if count > Self.inlineCountMax { bins.append(varint: count) }
            }
        }
        place.byteCount = UInt16(bins.count - Int(place.start))
        return place
    }

    /// Visits the ascending buckets of a histogram that was drained or checked.
    @inline(__always)
    public static func forEachBin(
        of place: Place, in bins: [UInt8], _ body: (_ bucket: Int, _ count: Int) -> Void
    ) {
        bins.withUnsafeBytes { all in
            var reader = ByteReader(UnsafeRawBufferPointer(rebasing: all[place.bytes]))
            var bucket = Int(place.lowestBucket) - 1
            do throws(FormatError) {
                while !reader.atEnd {
                    let count = try readBin(&reader, after: &bucket)
                    body(bucket, count)
                }
            } catch { preconditionFailure("a histogram is malformed: \(error)") }
        }
    }

    /// Checks the next histogram of a column, which ends when it has so many durations.
    public static func check(
        _ reader: inout ByteReader, lowestBucket: Int, durations: Int
    ) throws(FormatError) -> Place {
        var place = Place()
        let start = reader.offset
        var bucket = lowestBucket - 1
        var left = durations
        while left > 0 { left -= try readBin(&reader, after: &bucket) }
        guard left == 0, let offset = UInt32(exactly: start),
            let byteCount = UInt16(exactly: reader.offset - start),
            let lowest = UInt16(exactly: lowestBucket)
        else { throw FormatError(.invalid("a histogram of durations"), at: start) }
        place.start = offset
        place.byteCount = byteCount
        place.lowestBucket = lowest
        return place
    }

    /// Advances the bucket, and returns its count.
    @inline(__always)
    private static func readBin(
        _ reader: inout ByteReader, after bucket: inout Int
    ) throws(FormatError) -> Int {
        let code = try reader.varint()
        let count = code & 3 == 0 ? try reader.varint() : code & 3
        bucket += Int(min(code >> 2, UInt64(bucketCount))) + 1
        guard (0..<bucketCount).contains(bucket), count > 0, count <= UInt32.max else {
            throw FormatError(.invalid("a bin of durations"), at: reader.offset)
        }
        return Int(count)
    }
}
