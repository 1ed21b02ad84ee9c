import CShims
import Glibc
import LogScan

/// Numbers the templates of a block's lines and keeps their slots, before it is known which of them get columns.
struct TemplateMiner {
    /// By row: its template, -1: the line goes whole.
    private var templateOfRow: [Int32] = []
    /// By template.
    private var rows: [Int] = []
    private var slots: [Int] = []
    private var isShape: [Bool] = []
    private var wholeRows = 0
    private var starts: [Int] = []
    private var texts: [UInt8] = []
    private var hashes: [UInt64] = []
    /// The template of the line before: programs repeat themselves.
    private var last = -1
    private var table = [Int32](repeating: -1, count: 1 << 10)
    /// Start and end in the line by turns, row after row.
    private var slotBounds: [UInt32] = []

    /// The same column after column.
    private var ranges: [UInt64] = []

    /// JSON and metadata with fewer rows for a template are better stored by field.
    private static let rowsMin = 8

    mutating func removeAll() {
        templateOfRow.removeAll(keepingCapacity: true)
        rows.removeAll(keepingCapacity: true)
        slots.removeAll(keepingCapacity: true)
        isShape.removeAll(keepingCapacity: true)
        starts.removeAll(keepingCapacity: true)
        texts.removeAll(keepingCapacity: true)
        hashes.removeAll(keepingCapacity: true)
        slotBounds.removeAll(keepingCapacity: true)
        for index in table.indices { table[index] = -1 }
        wholeRows = 0
        last = -1
    }

    mutating func addWhole() {
        templateOfRow.append(-1)
        wholeRows += 1
    }

    mutating func add(
        _ template: UnsafePointer<UInt8>, _ bytes: Int, slots bounds: UnsafePointer<UInt32>, _ slotCount: Int, isShape: Bool
    ) {
        let isLast = last >= 0 && self.isShape[last] == isShape && isText(last, template, bytes)
        let number = isLast ? last : number(template, bytes, slotCount, isShape)
        last = number
        templateOfRow.append(Int32(number))
        rows[number] += 1
        slotBounds.append(contentsOf: UnsafeBufferPointer(start: bounds, count: 2 * slotCount))
    }

    private mutating func number(_ template: UnsafePointer<UInt8>, _ bytes: Int, _ slotCount: Int, _ isShape: Bool) -> Int {
        let hash = ByteHash.hash(template, bytes)
        let mask = table.count - 1
        var at = Int(truncatingIfNeeded: hash) & mask
        while table[at] >= 0 {
            let known = Int(table[at])
            if hashes[known] == hash && self.isShape[known] == isShape && isText(known, template, bytes) { return known }
            at = (at + 1) & mask
        }
        table[at] = Int32(rows.count)
        rows.append(0)
        slots.append(slotCount)
        self.isShape.append(isShape)
        hashes.append(hash)
        starts.append(texts.count)
        // One more, so that there is an address even of nothing.
        texts.append(contentsOf: UnsafeBufferPointer(start: template, count: bytes))
        texts.append(0)
        if rows.count * 2 > table.count { grow() }
        return rows.count - 1
    }

    @inline(__always)
    private func isText(_ known: Int, _ template: UnsafePointer<UInt8>, _ bytes: Int) -> Bool {
        self.bytes(known).count == bytes && texts.withUnsafeBufferPointer { memcmp($0.baseAddress! + starts[known], template, bytes) == 0 }
    }

    private mutating func grow() {
        table = Array(repeating: -1, count: table.count * 2)
        let mask = table.count - 1
        for (number, hash) in hashes.enumerated() {
            var at = Int(truncatingIfNeeded: hash) & mask
            while table[at] >= 0 { at = (at + 1) & mask }
            table[at] = Int32(number)
        }
    }

    private func bytes(_ template: Int) -> Range<Int> {
        starts[template]..<(template + 1 < starts.count ? starts[template + 1] : texts.count) - 1
    }

    /// Gives the block the templates that are worth it; answers of each row the place of its own.
    func codes(_ layout: inout BlockLayout) -> [Int64] {
        let places = rows.indices.map { number -> Int? in
            let isRare = rows[number] < Self.rowsMin
            if isRare && !isShape[number] { return nil }
            return layout.place(of: TemplateText(Array(texts[bytes(number)]), isShape: isShape[number]), isRare: isRare)
        }
        let whole = wholeRows > 0 || places.contains(nil) ? layout.place(of: LineTemplate.whole.text)! : 0
        return templateOfRow.map { Int64($0 < 0 ? whole : places[Int($0)] ?? whole) }
    }

    /// - Parameter ends: of the lines.
    mutating func forEachColumn(_ layout: BlockLayout, codes: [Int64], ends: [UInt32], _ body: (SlotValues) -> Void) {
        let counts = layout.valueCounts(codes)
        var next = counts.reduce(into: [0]) { $0.append($0[$0.count - 1] + $1) }
        if let total = next.last, total > ranges.count { ranges = Array(repeating: 0, count: total) }
        let whole = layout.templates.firstIndex { layout.known[$0.number] == .whole }
        let columns = layout.templates.flatMap(\.columns)
        let firsts = layout.templates.reduce(into: [0]) { $0.append($0[$0.count - 1] + $1.columns.count) }
        let (bounds, templateOfRow, slots) = (slotBounds, templateOfRow, slots)
        next.withUnsafeMutableBufferPointer { next in
            ranges.withUnsafeMutableBufferPointer { ranges in
                var (bound, start) = (0, 0)
                for row in codes.indices {
                    let (place, end) = (Int(codes[row]), Int(ends[row]))
                    var own = bound
                    for slot in firsts[place]..<firsts[place + 1] {
                        let column = columns[slot]
                        let at = next[column]
                        next[column] = at &+ 1
                        shim_prefetch(ranges.baseAddress! + at + 16)
                        ranges[at] =
                            place == whole
                            ? SlotValues.range(start, end) : SlotValues.range(start &+ Int(bounds[own]), start &+ Int(bounds[own &+ 1]))
                        own &+= 2
                    }
                    if templateOfRow[row] >= 0 { bound += 2 * slots[Int(templateOfRow[row])] }
                    start = end
                }
            }
        }
        for (column, count) in counts.enumerated() {
            body(SlotValues(ranges: Array(ranges[(next[column] - count)..<next[column]])) { layout.rows(of: column, codes: codes) })
        }
    }
}
