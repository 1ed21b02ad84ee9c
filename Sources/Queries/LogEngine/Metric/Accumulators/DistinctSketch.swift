import LogModel
import LogScan

/// Counts distinct ``ValueHash``es in at most 64 KiB: exactly while they are few, and then as a HyperLogLog with a standard error of 0.41 %.
///
/// Its estimate depends only on the set of hashes, not on how they were divided or ordered.
package struct DistinctSketch: Accumulator {
    private static let indexBits = 16
    private static let registerCount = 1 << indexBits
    /// The rank of a hash whose bits after the index are all zero.
    private static let rankMax = UInt32.bitWidth - indexBits + 1
    /// A half-full table of so many hashes is as large as the registers.
    static let exactMax = registerCount / (2 * MemoryLayout<UInt32>.stride)
    private static let arrayBytes = 48

    /// Open addressing; 0: free. Empty once there are registers.
    private var table: [UInt32] = []
    private var count = 0
    private var registers: [UInt8] = []

    package init() {}

    var isEmpty: Bool { count == 0 && registers.isEmpty }
    package var heapBytes: Int { isEmpty ? 0 : Self.arrayBytes + MemoryLayout<UInt32>.stride * table.count + registers.count }

    mutating func add(_ samples: UnsafeBufferPointer<Sample>) { insert(samples.lazy.map { UInt32($0.value) }) }

    @inline(__always)
    package mutating func insert(_ hash: UInt32) {
        guard registers.isEmpty else { return raiseRegister(hash) }
        if table.isEmpty { table = [0, 0] }
        let place = place(of: hash)
        if table[place] == hash { return }
        guard 2 * count < table.count else { return grow(inserting: hash) }
        table[place] = hash
        count += 1
    }

    mutating func insert(_ hashes: some Sequence<UInt32>) {
        if registers.isEmpty {
            for hash in hashes { insert(hash) }
            return
        }
        registers.withUnsafeMutableBufferPointer { registers in
            for hash in hashes { Self.raise(registers, by: hash) }
        }
    }

    @inline(__always)
    private func place(of hash: UInt32) -> Int {
        let mask = table.count &- 1
        var place = Int(hash) & mask
        while table[place] != 0 && table[place] != hash { place = (place &+ 1) & mask }
        return place
    }

    @inline(__always)
    private mutating func raiseRegister(_ hash: UInt32) { registers.withUnsafeMutableBufferPointer { Self.raise($0, by: hash) } }

    @inline(__always)
    private static func raise(_ registers: UnsafeMutableBufferPointer<UInt8>, by hash: UInt32) {
        let rank = UInt8(truncatingIfNeeded: UInt16(truncatingIfNeeded: hash).leadingZeroBitCount &+ 1)
        let index = Int(hash >> (UInt32.bitWidth - Self.indexBits))
        registers[index] = max(registers[index], rank)
    }

    @inline(never)
    private mutating func grow(inserting hash: UInt32) {
        guard count < Self.exactMax else {
            makeRegisters()
            return raiseRegister(hash)
        }
        for old in exchange(&table, with: Array(repeating: 0, count: 2 * table.count)) where old != 0 { table[place(of: old)] = old }
        table[place(of: hash)] = hash
        count += 1
    }

    private mutating func makeRegisters() {
        registers = Array(repeating: 0, count: Self.registerCount)
        count = 0
        for hash in exchange(&table, with: []) where hash != 0 { raiseRegister(hash) }
    }

    package mutating func merge(_ other: DistinctSketch) {
        if isEmpty {
            self = other
        } else if other.registers.isEmpty {
            for hash in other.table where hash != 0 { insert(hash) }
        } else {
            if registers.isEmpty { makeRegisters() }
            registers.withUnsafeMutableBufferPointer { own in
                for (index, rank) in other.registers.enumerated() { own[index] = max(own[index], rank) }
            }
        }
    }

    /// The improved raw estimator of Ertl (2017), which has no bias at small or large counts.
    package var estimate: Double {
        if registers.isEmpty { return Double(count) }
        var histogram = [Int](repeating: 0, count: Self.rankMax + 1)
        for rank in registers { histogram[Int(rank)] &+= 1 }
        let total = Double(Self.registerCount)
        var sum = total * Self.tau(1 - Double(histogram[Self.rankMax]) / total)
        for rank in (1..<Self.rankMax).reversed() { sum = (sum + Double(histogram[rank])) / 2 }
        sum += total * Self.sigma(Double(histogram[0]) / total)
        let twiceLogOfTwo = 1.386_294_361_119_890_6
        return (total * total / (twiceLogOfTwo * sum)).rounded()
    }

    /// x + Σ x^(2^k) · 2^(k−1), for the share of registers that are still zero.
    private static func sigma(_ share: Double) -> Double {
        if share == 1 { return .infinity }
        var (sum, power, weight) = (share, share * share, 1.0)
        while sum + power * weight != sum {
            sum += power * weight
            (power, weight) = (power * power, 2 * weight)
        }
        return sum
    }

    /// (1 − x − Σ (1 − x^(2^−k))² · 2^−k) / 3, for the share of registers that are below the maximum.
    private static func tau(_ share: Double) -> Double {
        if share == 0 || share == 1 { return 0 }
        var (sum, root, weight) = (1 - share, share.squareRoot(), 0.5)
        while sum - (1 - root) * (1 - root) * weight != sum {
            sum -= (1 - root) * (1 - root) * weight
            (root, weight) = (root.squareRoot(), weight / 2)
        }
        return sum / 3
    }
}

extension DistinctSketch {
    /// Halves the points until they all have the same panes. So each pane is merged a logarithmic number of times, however many windows
    /// hold it, and as few sketches are alive at once.
    @Sendable static func slide(_ panes: [Pane<Self>], _ grid: PaneGrid, _ context: QueryContext, into series: inout StepSeries)
        throws(QueryError)
    {
        // Each has the union of the panes that lie in the windows of all its points, as far as they are not among its `others`.
        var pending = [(points: series.points, union: DistinctSketch(), others: panes)]
        while var part = pending.popLast() {
            var partial: [Pane<Self>] = []
            for pane in part.others where grid.points[pane.number].overlaps(part.points) {
                guard part.points.clamped(to: grid.points[pane.number]) == part.points else {
                    partial.append(pane)
                    continue
                }
                try context.check()
                part.union.merge(pane.state)
            }
            if partial.isEmpty {
                let estimate = part.union.isEmpty ? nil : part.union.estimate
                for point in part.points { series[point] = estimate }
                continue
            }
            let middle = (part.points.lowerBound + part.points.upperBound) / 2
            pending.append((middle..<part.points.upperBound, part.union, partial))
            pending.append((part.points.lowerBound..<middle, part.union, partial))
        }
    }
}

extension DistinctSketch {
    func encode(_ out: inout [UInt8]) {
        out.append(counted: registers)
        out.append(varint: count)
        for hash in table where hash != 0 { out.append(uint32: hash) }
    }

    init(_ reader: inout ByteReader) throws(FormatError) {
        self.init()
        registers = Array(try reader.bytes(count: reader.varintCount()))
        guard registers.isEmpty || registers.count == Self.registerCount, registers.allSatisfy({ $0 <= Self.rankMax }) else {
            throw FormatError(.invalid("the registers of a sketch"), at: reader.offset)
        }
        for _ in 0..<(try reader.elementCount()) { insert(max(1, try reader.uint32())) }
    }
}
