import LogEngine
import LogModel
import LogQL

/// A uniform sample of the lines of a query, bounded in rows and bytes. It has all lines if they fit.
///
/// A line is kept if the hash of its time, stream and text is small enough, so the sample does not depend on the order of the scan. Errors have
/// a bound of their own, so that a rare one is not lost among many other lines.
struct LineSample: Sendable {
    /// The kind of a row's text: its whole line, or a headline.
    enum Form: UInt8, Sendable { case line, message, request, exception }

    struct Row: Sendable {
        var key: UInt64
        var time: Timestamp
        /// In `bytes`: the line, its labels, its error group, and its text unless the line contains it.
        var start: Int
        var lineCount: Int32
        var labelsCount: Int32
        /// Index into `levels`.
        var level: Int32
        /// The time slice, as an index into `blockWeights`, and the block within it.
        var slice: Int32
        var block: Int32
        var isError: Bool
        /// The text that patterns are mined from, relative to `start`.
        var text: Range<Int32>
        var form = Form.line
        /// The bytes of an error's fingerprint, variant and place.
        var groupCount: Int32 = 0
    }

    /// Of errors and of other lines.
    private struct Stratum {
        /// The leading zero bits that a key needs.
        var shift = 0
        var rows = 0
        var bytes = 0
    }

    /// Longer lines are cut.
    static let lineBytesMax = 16 << 10

    private(set) var rows: [Row] = []
    private(set) var bytes: [UInt8] = []
    private(set) var levels: [String] = []
    /// By time slice: how many blocks each block that was read stands for.
    var blockWeights: [Double] = []
    private var levelNumbers: [String: Int32] = [:]
    private var strata = [Stratum(), Stratum()]
    private let rowsMax: Int
    private let bytesMax: Int

    init(rowsMax: Int, bytesMax: Int) { (self.rowsMax, self.bytesMax) = (rowsMax, max(bytesMax, 16 * Self.lineBytesMax)) }

    static func isError(level: String) -> Bool {
        // Without detection, a label has not been translated.
        (ErrorLevels.always + ["err"]).contains(level.lowercased())
    }

    /// The greatest key that is kept.
    func keyMax(isError: Bool) -> UInt64 { .max >> strata[isError ? 1 : 0].shift }

    /// How many lines of the blocks that were read a row stands for.
    func rowWeight(isError: Bool) -> Double { Double(1 << strata[isError ? 1 : 0].shift) }

    func weight(of row: Row) -> Double { rowWeight(isError: row.isError) * blockWeights[Int(row.slice)] }

    var isComplete: Bool { strata.allSatisfy { $0.shift == 0 } && blockWeights.allSatisfy { $0 == 1 } }

    var memoryBytes: Int { bytes.capacity + rows.capacity * MemoryLayout<Row>.stride }

    func withLine<T>(_ row: Row, _ body: (UnsafeRawBufferPointer) -> T) -> T {
        bytes.withUnsafeBytes { body(UnsafeRawBufferPointer(rebasing: $0[row.start..<row.start + Int(row.lineCount)])) }
    }

    func withText<T>(_ row: Row, _ body: (UnsafeRawBufferPointer) -> T) -> T {
        let range = row.start + Int(row.text.lowerBound)..<row.start + Int(row.text.upperBound)
        return bytes.withUnsafeBytes { body(UnsafeRawBufferPointer(rebasing: $0[range])) }
    }

    /// Returns nil unless the row is counted by its error group.
    func group(of row: Row) -> (fingerprint: ArraySlice<UInt8>, variant: ArraySlice<UInt8>, place: ArraySlice<UInt8>)? {
        guard row.groupCount > 0 else { return nil }
        let digits = 16
        let group = bytes[(row.start + Int(row.lineCount + row.labelsCount))...].prefix(Int(row.groupCount))
        return (group.prefix(digits), group.dropFirst(digits).prefix(digits), group.dropFirst(2 * digits))
    }

    /// Adds the rows of one block.
    ///
    /// - Parameter names: the levels that the rows refer to.
    mutating func add(_ more: [Row], bytes source: [UInt8], levels names: [String]) {
        let numbers = names.map { name in
            if levelNumbers[name] == nil {
                levelNumbers[name] = Int32(levels.count)
                levels.append(name)
            }
            return levelNumbers[name, default: 0]
        }
        for var row in more {
            row.level = numbers[Int(row.level)]
            append(row, from: source)
            let stratum = row.isError ? 1 : 0
            while strata[stratum].rows > rowsMax || strata[stratum].bytes > bytesMax, strata[stratum].shift < 62 { halve(stratum) }
        }
    }

    private mutating func append(_ row: Row, from source: [UInt8]) {
        guard row.key <= keyMax(isError: row.isError) else { return }
        let count = Int(max(row.lineCount + row.labelsCount + row.groupCount, row.text.upperBound))
        rows.append(row)
        rows[rows.count - 1].start = bytes.count
        bytes.append(contentsOf: source[row.start..<row.start + count])
        strata[row.isError ? 1 : 0].rows += 1
        strata[row.isError ? 1 : 0].bytes += count
    }

    private mutating func halve(_ stratum: Int) {
        strata = strata.indices.map { Stratum(shift: strata[$0].shift + ($0 == stratum ? 1 : 0)) }
        let source = exchange(&bytes, with: [])
        bytes.reserveCapacity(source.count)
        for row in exchange(&rows, with: []) { append(row, from: source) }
    }

    /// The labels of a row are a sequence of: category, length of the name, length of the value (one byte each), name, value.
    static func append(_ category: RowLabels.Category, name: [UInt8], value: UnsafeRawBufferPointer, to bytes: inout [UInt8]) {
        guard name.count < 256, value.count < 256 else { return }
        bytes.append(category.rawValue)
        bytes.append(UInt8(name.count))
        bytes.append(UInt8(value.count))
        bytes.append(contentsOf: name)
        bytes.append(contentsOf: value)
    }

    func forEachLabel(of row: Row, _ body: (RowLabels.Category, _ name: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer) -> Void) {
        bytes.withUnsafeBytes { bytes in
            var at = row.start + Int(row.lineCount)
            let end = at + Int(row.labelsCount)
            while at < end {
                let (name, value) = (at + 3, at + 3 + Int(bytes[at + 1]))
                let next = value + Int(bytes[at + 2])
                body(
                    RowLabels.Category(rawValue: bytes[at]) ?? .parsed, UnsafeRawBufferPointer(rebasing: bytes[name..<value]),
                    UnsafeRawBufferPointer(rebasing: bytes[value..<next]))
                at = next
            }
        }
    }
}
