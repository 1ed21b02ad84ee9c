import LogModel

/// The times of a block (docs/format/segment.md, "Columns"): in the unit of each run the differences to the row before, all lowest bytes first, then
/// all second bytes and so on; behind them the units and first times of the runs, and how many planes there are.
struct TimePlanes {
    let bytes: [UInt8]
    /// Of one plane.
    let planeBytes: Int

    private static let exponents: ClosedRange<UInt8> = 0...9

    /// - Parameter times: ascending in each run.
    init(_ times: [Timestamp], _ runs: [SegmentDirectory.Run]) {
        var steps: [UInt64] = []
        steps.reserveCapacity(times.count)
        var heads: [UInt8] = []
        var (start, all): (Int, UInt64) = (0, 0)
        for run in runs {
            let rows = start..<start + run.rows
            start = rows.upperBound
            let exponent = Self.exponent(times[rows])
            let unit = Self.unit(exponent)
            var before = times[rows.lowerBound] / unit
            heads.append(exponent)
            heads.append(varint: Varint.zigzag(before))
            for time in times[rows].dropFirst() {
                let time = unit == 1 ? time : time / unit
                // Two times may be further apart than an Int64 holds: differences wrap, and wrap back.
                let step = UInt64(bitPattern: time &- before)
                steps.append(step)
                all |= step
                before = time
            }
        }
        let (count, width) = (steps.count, (71 - all.leadingZeroBitCount) / 8)
        var bytes = [UInt8](unsafeUninitializedCapacity: count * width + heads.count + 1) { out, filled in
            for plane in 0..<width {
                let shift = UInt64(8 * plane)
                for at in 0..<count { out[plane * count + at] = UInt8(truncatingIfNeeded: steps[at] >> shift) }
            }
            filled = count * width
        }
        bytes += heads
        bytes.append(UInt8(width))
        (self.bytes, planeBytes) = (bytes, count)
    }

    /// The largest power of ten, up to a second, that all are multiples of.
    private static func exponent(_ times: ArraySlice<Timestamp>) -> UInt8 {
        var exponent = exponents.upperBound
        var unit = unit(exponent)
        for time in times {
            while time % unit != 0 {
                unit /= 10
                exponent -= 1
            }
            if exponent == 0 { break }
        }
        return exponent
    }

    private static func unit(_ exponent: UInt8) -> Int64 { (0..<exponent).reduce(1) { unit, _ in unit * 10 } }

    /// The differences of one run.
    private struct Steps {
        let lowest: UnsafePointer<UInt8>
        let planeBytes: Int
        let width: Int

        /// The usual widths have unrolled loops of their own.
        func sum(from first: Int64, unit: Int64, into times: UnsafeMutableBufferPointer<Timestamp>) {
            switch width {
            case 2: sum(from: first, unit: unit, planes: 2, into: times)
            case 3: sum(from: first, unit: unit, planes: 3, into: times)
            case 4: sum(from: first, unit: unit, planes: 4, into: times)
            case 5: sum(from: first, unit: unit, planes: 5, into: times)
            case 6: sum(from: first, unit: unit, planes: 6, into: times)
            default: sum(from: first, unit: unit, planes: width, into: times)
            }
        }

        @inline(__always)
        private func sum(from first: Int64, unit: Int64, planes: Int, into times: UnsafeMutableBufferPointer<Timestamp>) {
            var time = first
            for row in times.indices {
                var step: Int64 = 0
                for plane in 0..<planes { step |= Int64(lowest[plane &* planeBytes &+ row]) &<< Int64(8 &* plane) }
                time &+= step
                times[row] = time &* unit
            }
        }
    }

    /// - Precondition: `times` has a place for each row of the runs.
    static func decode(_ bytes: ArraySlice<UInt8>, runs: [SegmentDirectory.Run], into times: inout [Timestamp]) throws(FormatError) {
        try bytes.withBytes { (buffer) throws(FormatError) in
            let count = runs.reduce(0) { $0 + $1.rows - 1 }
            guard let width = buffer.last.map({ Int($0) }), width <= 8, buffer.count > count * width else {
                throw FormatError(.truncated(needed: count + 1, left: buffer.count), at: 0)
            }
            let planes = buffer.baseAddress!.assumingMemoryBound(to: UInt8.self)
            var reader = ByteReader(UnsafeRawBufferPointer(rebasing: buffer[(count * width)..<(buffer.count - 1)]))
            try times.withUnsafeMutableBufferPointer { (out) throws(FormatError) in
                var (row, step) = (0, 0)
                for run in runs {
                    let exponent = try reader.uint8()
                    guard exponents.contains(exponent) else { throw FormatError(.invalid("time unit 10^\(exponent)"), at: count * width) }
                    let unit = unit(exponent)
                    let time = Varint.unzigzag(try reader.varint())
                    out[row] = time &* unit
                    let rest = UnsafeMutableBufferPointer(rebasing: out[(row + 1)..<(row + run.rows)])
                    Steps(lowest: planes + step, planeBytes: count, width: width).sum(from: time, unit: unit, into: rest)
                    row += run.rows
                    step += run.rows - 1
                }
            }
            guard reader.atEnd else {
                throw FormatError(.invalid("unexpected bytes after the timestamps"), at: count * width + reader.offset)
            }
        }
    }
}
