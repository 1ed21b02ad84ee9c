import LogModel
import LogQL

extension StatsClause.Buckets {
    private static let roundBounds: [Double] = {
        let positive = (-6...19).flatMap { power in
            [1, 2, 5].compactMap { Double("\($0)e\(power)") }
        }
        return positive.reversed().map(-) + [0] + positive
    }()

    /// Returns the bounds around a value, in nanoseconds for a duration; nil if it has no bucket.
    package func range(around value: MeasuredValue) -> Range<Double>? {
        if value.kind == .absent || value.kind == .text { return nil }
        if width == 0 {
            guard let range = Self.roundRange(around: value.number) else { return nil }
            // Durations and sizes are whole numbers.
            return value.kind == .number ? range : range.lowerBound..<range.upperBound.rounded(.up)
        }
        let step = unit == .seconds ? (width * 1e9).rounded() : width
        let guess = (value.number / step).rounded(.down)
        guard value.fits(unit), guess.magnitude < 1e15 else { return nil }
        // A bound is the decimal number that it is shown as: 0.3, and not 3 times 0.1.
        func bound(_ index: Double) -> Double {
            step == step.rounded() ? index * step : (index * step * 1e9).rounded() / 1e9
        }
        var index = guess
        if value.number < bound(guess) { index -= 1 }
        if value.number >= bound(guess + 1) { index += 1 }
        return bound(index) < bound(index + 1) ? bound(index)..<bound(index + 1) : nil
    }

    private static func roundRange(around number: Double) -> Range<Double>? {
        let bounds = roundBounds
        var low = 0
        var high = bounds.count - 1
        guard number >= bounds[low] && number < bounds[high] else { return nil }
        while high - low > 1 {
            let middle = (low + high) / 2
            if bounds[middle] <= number { low = middle } else { high = middle }
        }
        return bounds[low]..<bounds[high]
    }
}

/// The label of a group whose value is a bucket: a marker, and the sample of its lower bound.
package struct BucketLabel {
    /// UTF-8 has no such byte.
    private static let marker: UInt8 = 0xFF
    private static let valueBytes = 9

    private let buckets: StatsClause.Buckets
    private let name: [UInt8]

    init(_ buckets: StatsClause.Buckets) {
        self.buckets = buckets
        name = Array(buckets.field.utf8)
    }

    /// Nil for the value of any other label.
    package static func lowerBound(in value: UnsafeRawBufferPointer) -> MeasuredValue? {
        guard value.count == valueBytes && value[0] == marker else { return nil }
        return MeasuredValue(sample: value.loadUnaligned(fromByteOffset: 1, as: Double.self))
    }

    /// Replaces the field's value by its bucket in each of these encoded labels.
    func applied(to keys: ByteTexts) -> ByteTexts {
        replacing(in: keys) { text in
            if let known = Self.lowerBound(in: text) { return known }
            let value = MeasuredValue(reading: text)
            guard let lower = buckets.range(around: value)?.lowerBound else {
                return MeasuredValue(.text)
            }
            let isSmall = value.kind == .number && lower == 0 && value.number != 0
            return MeasuredValue(value.kind, isSmall ? Self.smallNumber : lower)
        }
    }

    /// Stands for the lower bound 0 of numbers that are not 0, and so are not durations.
    private static let smallNumber = 1e-200

    /// Gives the buckets that fit a unit one spelling, and marks all others as text.
    func normalized(_ keys: ByteTexts, to unit: StatsUnit) -> ByteTexts {
        let kind: MeasuredValue.Kind =
            switch unit {
            case .seconds: .duration
            case .bytes: .size
            case .number, .ratio: .number
            }
        return replacing(in: keys) { text in
            guard let lower = Self.lowerBound(in: text), lower.fits(unit) else {
                return MeasuredValue(.text)
            }
            let number = lower.number == Self.smallNumber ? 0 : lower.number
            return MeasuredValue(kind, kind == .size ? number.rounded(.down) : number)
        }
    }

    @inline(__always)
    private func replacing(
        in keys: ByteTexts, by lowerBound: (UnsafeRawBufferPointer) -> MeasuredValue
    ) -> ByteTexts {
        var result = ByteTexts()
        var key: [UInt8] = []
        for number in 0..<keys.count {
            key.removeAll(keepingCapacity: true)
            keys.withBytes(number) { encoded in
                guard let range = encoded.rangeOfValue(ofLabel: name) else {
                    key += encoded
                    return
                }
                let sample = lowerBound(UnsafeRawBufferPointer(rebasing: encoded[range.value]))
                    .sample
                key += encoded[..<range.lengthStart]
                key.append(UInt8(Self.valueBytes))
                key.append(Self.marker)
                key.append(uint64: sample.bitPattern)
                key += encoded[range.value.upperBound...]
            }
            result.append(key)
        }
        return result
    }
}

extension UnsafeRawBufferPointer {
    /// Finds a label in well-formed ``Labels/encoded``, without a copy.
    @inline(__always)
    func rangeOfValue(ofLabel name: [UInt8]) -> (lengthStart: Int, value: Range<Int>)? {
        var reader = ByteReader(self)
        do throws(FormatError) {
            while !reader.atEnd {
                let isWanted = Bytes.equal(try reader.bytes(count: reader.varintCount()), name)
                let lengthStart = reader.offset
                let count = try reader.bytes(count: reader.varintCount()).count
                if isWanted { return (lengthStart, reader.offset - count..<reader.offset) }
            }
        } catch { preconditionFailure("the labels of a group are malformed: \(error)") }
        return nil
    }
}
