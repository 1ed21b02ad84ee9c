import LineReading
import LogEngine
import LogModel

/// Finds the variables that look like words: names of users, hosts and tables.
///
/// Masks with the same punctuation form a table with a column for each word. If every column that varies looks like a variable and enough
/// words are constant, they are one template. Otherwise the table is split by the column with the fewest values, and each part is judged again.
/// The result does not depend on the order of the masks, and no two masks are compared with each other.
struct MaskClusters {
    private struct Word {
        var hash: UInt64
        var start: Int32
        var count: Int32
    }

    /// The different words of a column, up to `manyValues`.
    private struct Column {
        let index: Int
        let values: [Word]
    }

    /// A column with so many values is a variable; with `manyValues` even if they are verbs, or the template is short.
    private static let variableValues = 4
    private static let manyValues = 12
    private static let outcomes = ShortWords("failed failure success denied refused timeout", ignoresCase: true)
    /// What follows these is a name.
    private static let nouns = ShortWords("user host name", ignoresCase: true)

    private let bytes: UnsafeRawBufferPointer
    private let masks: ByteTexts
    private var words: [Word] = []
    private var firstWords: [Int] = []
    private var templates = TextNumbers()
    private var numbers: [Int32]

    /// Returns the templates, and for each mask the number of its template.
    static func templates(of masks: ByteTexts, _ context: QueryContext) throws(QueryError) -> (texts: ByteTexts, numbers: [Int32]) {
        try masks.bytes.withBytes { (bytes) throws(QueryError) in
            var clusters = MaskClusters(bytes: bytes, masks: masks, numbers: Array(repeating: 0, count: masks.count))
            for table in clusters.tables() {
                try context.check()
                clusters.judge(table, columns: Array(0..<clusters.firstWords[table[0] + 1] - clusters.firstWords[table[0]]), constants: 0)
            }
            return (clusters.templates.texts, clusters.numbers)
        }
    }

    /// Cuts the masks into words, and groups them by what is between the words.
    private mutating func tables() -> [[Int]] {
        var (shapes, tables, shape) = (TextNumbers(), [[Int]](), [UInt8]())
        LineMask.withSeparators { isSeparator in
            for mask in 0..<masks.count {
                firstWords.append(words.count)
                shape.removeAll(keepingCapacity: true)
                var (at, end) = (masks.range(mask).lowerBound, masks.range(mask).upperBound)
                // Method, path and status are no variables, so an access log's mask is a table of its own.
                if at < end && bytes[at] == AccessMask.marker {
                    shape += bytes[at..<end]
                    at = end
                }
                if at < end && bytes[at] == LineMask.exceptionMarker { shape += bytes[at..<end].prefix { $0 != 0x20 } }
                while at < end {
                    let start = at
                    // A variable is a word of its own, also next to another word.
                    while at < end, !isSeparator(bytes[at]), bytes[at] != LineMask.variable { at += 1 }
                    if at == start { at += 1 }
                    shape.append(isSeparator(bytes[start]) ? bytes[start] : 0)
                    if isSeparator(bytes[start]) { continue }
                    let hash = KeyedHash.stable(UnsafeRawBufferPointer(rebasing: bytes[start..<at]))
                    words.append(Word(hash: hash, start: Int32(start), count: Int32(at - start)))
                }
                let number = shape.withUnsafeBytes { shapes.number($0) }
                if number == tables.count { tables.append([]) }
                tables[number].append(mask)
            }
        }
        firstWords.append(words.count)
        return tables
    }

    private func word(_ column: Int, of mask: Int) -> Word { words[firstWords[mask] + column] }

    private func text(_ word: Word) -> UnsafeRawBufferPointer { .init(rebasing: bytes[Int(word.start)..<Int(word.start + word.count)]) }

    private func isMasked(_ word: Word) -> Bool { bytes[Int(word.start)] == LineMask.variable }

    /// - Parameters:
    ///   - columns: those that may still vary.
    ///   - constants: how many of the others are words.
    private mutating func judge(_ table: [Int], columns: [Int], constants: Int) {
        var (varying, constants) = ([Column](), constants)
        for index in table.count > 1 ? columns : [] {
            let column = column(index, of: table)
            if column.values.count > 1 { varying.append(column) } else if !isMasked(column.values[0]) { constants += 1 }
        }
        let literal = varying.filter { !isVariable($0, in: table[0]) }
        let split = (literal.isEmpty ? varying : literal).min { $0.values.count < $1.values.count }
        guard let split, !literal.isEmpty || !isOneTemplate(varying, constants: constants, in: table[0]) else {
            return merge(table, variables: varying.map(\.index))
        }
        let rest = varying.map(\.index)
        for part in Dictionary(grouping: table, by: { word(split.index, of: $0).hash }).values {
            judge(part, columns: rest, constants: constants)
        }
    }

    private func column(_ index: Int, of table: [Int]) -> Column {
        var values: [Word] = []
        for mask in table where values.count < Self.manyValues {
            let word = word(index, of: mask)
            if !values.contains(where: { $0.hash == word.hash }) { values.append(word) }
        }
        return Column(index: index, values: values)
    }

    /// Whether the word follows `=` or the key of a JSON member, unless it is a message.
    private func isValue(_ column: Int, in mask: Int) -> Bool {
        guard column > 0 else { return false }
        let key = word(column - 1, of: mask)
        let gap = bytes[Int(key.start + key.count)..<Int(word(column, of: mask).start)]
        return (gap.first == UInt8(ascii: "=") || gap.starts(with: "\":".utf8)) && LineMessage.Key(text(key)[...]) == nil
    }

    private func isVariable(_ column: Column, in mask: Int) -> Bool {
        if column.values.count == Self.manyValues { return true }
        let texts = column.values.map(text)
        if texts.contains(where: { LineMask.levels.contains($0) || Self.outcomes.contains($0) }) { return false }
        if isValue(column.index, in: mask) { return true }
        let verbs = texts.count { $0.suffix(2).elementsEqual("ed".utf8) || $0.suffix(3).elementsEqual("ing".utf8) }
        if 2 * verbs >= texts.count { return false }
        return texts.count >= Self.variableValues || column.values.contains(where: isMasked)
            || column.index > 0 && Self.nouns.contains(text(word(column.index - 1, of: mask)))
    }

    private func isOneTemplate(_ varying: [Column], constants: Int, in mask: Int) -> Bool {
        let free = varying.filter { !isValue($0.index, in: mask) }
        // Neighboring words that both vary are different sentences.
        for (a, b) in zip(free, free.dropFirst()) where b.index == a.index + 1 && !(a.values + b.values).contains(where: isMasked) {
            let first = word(a.index, of: mask)
            if word(b.index, of: mask).start == first.start + first.count + 1, bytes[Int(first.start + first.count)] == 0x20 {
                return false
            }
        }
        let isShortEnough = free.count == 1 && free[0].values.count == Self.manyValues && free[0].index > 0
        // The key of a message is no evidence.
        let keys = (0..<min(2, firstWords[mask + 1] - firstWords[mask])).count { LineMessage.Key(text(word($0, of: mask))[...]) != nil }
        return constants - keys >= max(1, isShortEnough ? 1 : 2 * free.count)
    }

    private mutating func merge(_ table: [Int], variables: [Int]) {
        var (template, at) = ([UInt8](), masks.range(table[0]).lowerBound)
        for word in variables.map({ word($0, of: table[0]) }) {
            template += bytes[at..<Int(word.start)]
            template.append(LineMask.variable)
            at = Int(word.start + word.count)
        }
        template += bytes[at..<masks.range(table[0]).upperBound]
        let number = LineMask.joiningVariables(template).withUnsafeBytes { templates.number($0) }
        for mask in table { numbers[mask] = Int32(number) }
    }
}
