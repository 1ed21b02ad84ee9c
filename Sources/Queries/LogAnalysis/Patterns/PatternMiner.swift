import LineStages
import LogEngine
import LogModel

/// Gives each line of some samples one pattern, in time linear in the lines.
struct PatternMiner {
    /// Bytes of different masks. Beyond it new masks are cut to their beginning, and beyond twice as much they match every line.
    private static let maskBytesMax = 2 << 20
    private static let cutMaskBytes = 24

    /// What `|>` accepts. It matches every line of the pattern, and may match lines of more specific ones.
    private(set) var patterns: [String] = []
    /// By sample and row, an index into `patterns`.
    private(set) var numbers: [[Int32]]
    /// The patterns of access logs.
    private(set) var accessPatterns: Set<Int32> = []

    init(_ samples: [LineSample], _ context: QueryContext) throws(QueryError) {
        numbers = samples.map { Array(repeating: 0, count: $0.rows.count) }
        try context.reserve(24 * samples.reduce(0) { $0 + $1.rows.count })
        let masks = try mask(samples, context)
        var lines = [Int](repeating: 0, count: masks.count)
        for number in numbers.joined() { lines[Int(number)] += 1 }
        // Words, tables and templates.
        let (templates, ofMask) = try context.withScratch(8 * masks.bytes.count + 192 * masks.count) { () throws(QueryError) in
            let first = try MaskClusters.templates(of: AccessPaths.grouping(masks, lines: lines, context), context)
            // Joining variables makes more masks alike.
            let second = try MaskClusters.templates(of: first.texts, context)
            return (second.texts, first.numbers.map { second.numbers[Int($0)] })
        }
        try context.reserve(4 * templates.bytes.count + 256 * templates.count)
        var filters = (0..<templates.count).map { Filter(templates.bytes[templates.range($0)]) }
        for (side, sample) in samples.enumerated() {
            for (index, row) in sample.rows.enumerated() {
                if index & 0xFFF == 0 { try context.check() }
                let template = Int(ofMask[Int(numbers[side][index])])
                sample.withText(row) { filters[template].widen(toMatch: $0) }
                numbers[side][index] = Int32(template)
            }
        }
        var texts = TextNumbers()
        let final = filters.map { filter in Int32(filter.text.withUnsafeBytes { texts.number($0) }) }
        numbers = numbers.map { $0.map { final[Int($0)] } }
        accessPatterns = Set(zip(filters, final).filter { $0.0.isAccessLog }.map(\.1))
        patterns = (0..<texts.count).map(texts.texts.string)
    }

    private mutating func mask(_ samples: [LineSample], _ context: QueryContext) throws(QueryError) -> ByteTexts {
        try context.reserve(4 * Self.maskBytesMax)
        // One round reads memory in order. With too many masks, 16 rounds by key make the lines whose masks are cut a uniform part of every sample.
        if let masks = try mask(samples, rounds: 1, context) { return masks }
        return try mask(samples, rounds: 16, context) ?? TextNumbers().texts
    }

    /// Returns nil if a single round would have to cut masks.
    private mutating func mask(_ samples: [LineSample], rounds: UInt64, _ context: QueryContext) throws(QueryError) -> ByteTexts? {
        var (masks, mask) = (TextNumbers(), LineMask())
        for round in 0..<rounds {
            for (side, sample) in samples.enumerated() {
                try context.check()
                for (index, row) in sample.rows.enumerated() where row.key & (rounds - 1) == round {
                    if rounds == 1 && Self.size(of: masks) >= Self.maskBytesMax { return nil }
                    sample.withText(row) { mask.read($0, form: row.form) }
                    numbers[side][index] = Int32(mask.bytes.withUnsafeBytes { Self.number($0, in: &masks) })
                }
            }
        }
        return masks.texts
    }

    private static func size(of masks: borrowing TextNumbers) -> Int { masks.texts.bytes.count + 16 * masks.count }

    private static func number(_ mask: UnsafeRawBufferPointer, in masks: inout TextNumbers) -> Int {
        let size = size(of: masks)
        if size < maskBytesMax { return masks.number(mask) }
        if let known = masks.known(mask) { return known }
        let end = mask.prefix(cutMaskBytes).lastIndex(of: 0x20).map { $0 + 1 } ?? 0
        let cut = LineMask.joiningVariables(mask[..<end] + [LineMask.variable])
        if let known = cut.withUnsafeBytes({ masks.known($0) }) { return known }
        return (size < 2 * maskBytesMax ? cut : [LineMask.variable]).withUnsafeBytes { masks.number($0) }
    }

    /// A template as a line filter.
    private struct Filter {
        private var template: ArraySlice<UInt8>
        private var compiled: LinePattern?
        let isAccessLog: Bool

        init(_ template: ArraySlice<UInt8>) {
            isAccessLog = template.first == AccessMask.marker
            self.template = template.dropFirst(isAccessLog || template.first == LineMask.exceptionMarker ? 1 : 0)
        }

        var text: [UInt8] {
            Array(template.split(separator: LineMask.variable, omittingEmptySubsequences: false).joined(separator: "<_>".utf8))
        }

        /// `|>` takes the first occurrence of each literal, which may be within a variable. Such literals are given up, from the end.
        mutating func widen(toMatch line: UnsafeRawBufferPointer) {
            while !line.isEmpty {
                if compiled == nil { compiled = try? LinePattern(text) }
                if compiled?.matches(line) == true || template == [LineMask.variable] { return }
                template = template.dropLast().lastIndex(of: LineMask.variable).map { template[...$0] } ?? [LineMask.variable]
                compiled = nil
            }
        }
    }
}
