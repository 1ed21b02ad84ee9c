import Glibc

/// Cuts values into the pieces and fields of a ``FieldsForm``.
///
/// Only strict JSON objects without repeated or escaped keys are cut, so that their keys alone tell what a parser finds in them. An array is
/// one value. The text before a value is validated when it first appears, and afterwards found by its hash.
struct FieldCutter {
    struct Piece {
        /// Where its text first appeared.
        var start: Int
        var count: Int
        /// The object in which it begins, and that in which its value stands.
        var context: Int32
        var nextContext: Int32
        var field: Int32
    }

    struct Field {
        var path: [UInt8]
        var isQuoted: Bool
        /// The last value that had it.
        fileprivate var owner = -1
        fileprivate var count = 0
    }

    private static let piecesMax = 1 << 12
    private static let depthMax = 32
    /// The keys around a value. Each field repeats them, so long ones would take far more memory than the line.
    private static let parentBytesMax = 256
    /// The context of a value's first piece.
    private static let outside: Int32 = -1

    private(set) var pieces: [Piece] = []
    private(set) var fields: [Field] = []
    private(set) var codes: [Int64] = []
    /// For each code that has a field.
    private var ranges: [UInt64] = []
    private let syntax: FieldsForm.Syntax
    private let lines: UnsafePointer<UInt8>
    private var table = [Int32](repeating: -1, count: 4 * piecesMax)
    /// By context: the keys that lead to that object.
    private var contexts: [[[UInt8]]] = [[]]
    private var contextNumbers: [[[UInt8]]: Int32] = [[]: 0]
    private var fieldNumbers: [[UInt8]: Int32] = [:]
    /// The two pieces of a value that is not cut.
    private var uncut: Int64?

    init(_ syntax: FieldsForm.Syntax, lines: UnsafePointer<UInt8>) { (self.syntax, self.lines) = (syntax, lines) }

    /// Returns false if too little can be cut, or if keys hardly repeat.
    mutating func cut(_ values: SlotValues) -> Bool {
        var (cutBytes, bytes) = (0, 0)
        for (number, range) in values.ranges.enumerated() {
            let before = (codes: codes.count, ranges: ranges.count)
            bytes += SlotValues.count(range)
            if cut(SlotValues.start(range), SlotValues.end(range), owner: number) {
                cutBytes += SlotValues.count(range)
                continue
            }
            codes.removeLast(codes.count - before.codes)
            ranges.removeLast(ranges.count - before.ranges)
            let first = uncut ?? addUncut()
            codes.append(first)
            codes.append(first + 1)
            ranges.append(range)
        }
        dropUnused()
        return cutBytes * 4 >= bytes && cutBytes > 0 && pieces.count * 4 <= codes.count
    }

    private mutating func addUncut() -> Int64 {
        let first = Int64(pieces.count)
        fields.append(Field(path: [], isQuoted: false))
        for field in [Int32(fields.count - 1), -1] { pieces.append(Piece(start: 0, count: 0, context: -2, nextContext: 0, field: field)) }
        uncut = first
        return first
    }

    /// Removes the pieces and fields that only values have brought which then could not be cut.
    private mutating func dropUnused() {
        var uses = [Int](repeating: 0, count: pieces.count)
        for code in codes { uses[Int(code)] += 1 }
        for (piece, count) in zip(pieces, uses) where piece.field >= 0 { fields[Int(piece.field)].count += count }
        var (fieldNumbers, next) = ([Int32](), Int32(0))
        for field in fields {
            fieldNumbers.append(next)
            if field.count > 0 { next += 1 }
        }
        fields.removeAll { $0.count == 0 }
        // The most frequent first, so that most codes fit into their lowest byte.
        let order = pieces.indices.filter { uses[$0] > 0 }.sorted { (uses[$1], $0) < (uses[$0], $1) }
        var numbers = [Int64](repeating: 0, count: pieces.count)
        for (new, old) in order.enumerated() { numbers[old] = Int64(new) }
        pieces = order.map { pieces[$0] }
        for index in pieces.indices where pieces[index].field >= 0 { pieces[index].field = fieldNumbers[Int(pieces[index].field)] }
        for index in codes.indices { codes[index] = numbers[Int(codes[index])] }
    }

    /// By field: its values, and for each the number of the outer value.
    func values() -> [(ranges: [UInt64], owners: [UInt32])] {
        var next = fields.reduce(into: [0]) { $0.append($0[$0.count - 1] + $1.count) }
        var (sorted, owners) = (ranges, [UInt32](repeating: 0, count: ranges.count))
        var (at, owner) = (0, UInt32(0))
        for code in codes {
            let field = Int(pieces[Int(code)].field)
            if field < 0 {
                owner += 1
                continue
            }
            (sorted[next[field]], owners[next[field]]) = (ranges[at], owner)
            (next[field], at) = (next[field] + 1, at + 1)
        }
        return zip(fields, next).map { field, end in (Array(sorted[(end - field.count)..<end]), Array(owners[(end - field.count)..<end])) }
    }

    private mutating func cut(_ start: Int, _ end: Int, owner: Int) -> Bool {
        if syntax == .json && (start == end || lines[start] > 32 && lines[start] != UInt8(ascii: "{")) { return false }
        var (at, context) = (start, Self.outside)
        while true {
            let scan = FieldScan(lines: lines, end: end)
            guard let valueStart = syntax == .json ? scan.jsonValueStart(from: at) : scan.metadataValueStart(from: at),
                let code = piece(at, valueStart, in: context)
            else { return false }
            codes.append(Int64(code))
            let field = Int(pieces[code].field)
            if field < 0 { return valueStart == end }
            let isQuoted = fields[field].isQuoted
            guard fields[field].owner != owner,
                let valueEnd = syntax == .json
                    ? scan.jsonValueEnd(from: valueStart, isQuoted) : scan.find(MetadataText.valueEnd, from: valueStart)
            else { return false }
            fields[field].owner = owner
            ranges.append(SlotValues.range(valueStart, valueEnd))
            (at, context) = (valueEnd + (isQuoted ? 1 : 0), pieces[code].nextContext)
        }
    }

    @inline(__always)
    private mutating func piece(_ start: Int, _ end: Int, in context: Int32) -> Int? {
        let count = end - start
        var slot =
            Int(truncatingIfNeeded: ByteHash.hash(lines + start, count) &+ UInt64(truncatingIfNeeded: context) &* 0x9E37)
            & (table.count - 1)
        while table[slot] >= 0 {
            let known = pieces[Int(table[slot])]
            if known.count == count && known.context == context && memcmp(lines + known.start, lines + start, count) == 0 {
                return Int(table[slot])
            }
            slot = (slot + 1) & (table.count - 1)
        }
        guard pieces.count < Self.piecesMax, let piece = newPiece(start, count, in: context) else { return nil }
        table[slot] = Int32(pieces.count)
        pieces.append(piece)
        return pieces.count - 1
    }

    @inline(never)
    private mutating func newPiece(_ start: Int, _ count: Int, in context: Int32) -> Piece? {
        let text = Array(UnsafeBufferPointer(start: lines + start, count: count))
        var piece = Piece(start: start, count: count, context: context, nextContext: 0, field: -1)
        guard !text.contains(0) else { return nil }
        if syntax == .metadata {
            if !text.isEmpty { piece.field = field(text.dropLast() + [0], isQuoted: true) }
            return piece
        }
        guard let step = FieldScan.jsonStep(text, in: context == Self.outside ? nil : contexts[Int(context)]) else { return nil }
        guard let key = step.key else { return piece }
        let parentBytes = step.parents.reduce(0) { $0 + $1.count }
        guard step.parents.count < Self.depthMax, parentBytes <= Self.parentBytesMax else { return nil }
        piece.nextContext = contextNumbers[step.parents] ?? Int32(contexts.count)
        if piece.nextContext == contexts.count {
            contextNumbers[step.parents] = piece.nextContext
            contexts.append(step.parents)
        }
        piece.field = field((step.parents + [key]).flatMap { $0 + [0] }, isQuoted: text.last == UInt8(ascii: "\""))
        return piece
    }

    private mutating func field(_ path: [UInt8], isQuoted: Bool) -> Int32 {
        let key = path + [isQuoted ? 1 : 0]
        if let known = fieldNumbers[key] { return known }
        fieldNumbers[key] = Int32(fields.count)
        fields.append(Field(path: path, isQuoted: isQuoted))
        return Int32(fields.count - 1)
    }
}
