import LogModel
import LogScan

/// What is known of all values of a column: a superset of them.
struct ColumnStamp: Equatable, Sendable {
    var classes: ByteClasses = []
    /// Bytes of the shortest and of the longest value.
    var shortest = 0
    var longest = 0
    /// The longest run of ASCII letters and digits: most ids have a longer one than most texts.
    var longestWord = 0
    /// Nil if a value is no number, and before version 8.
    var bounds: NumberBounds?

    var mayBeNumbers: Bool { classes.isSubset(of: [.digit, .dot, .dash]) && shortest > 0 }

    var slotBytes: SlotBytes { SlotBytes(classes, mayBeEmpty: shortest == 0) }

    static func ofValue(_ bytes: [UInt8]) -> ColumnStamp {
        let (classes, longestWord) = bytes.withUnsafeBufferPointer { bytes in
            ByteClasses.table.withUnsafeBufferPointer { kinds(bytes, $0) }
        }
        var stamp = ColumnStamp(
            classes: ByteClasses(rawValue: classes), shortest: bytes.count, longest: bytes.count, longestWord: longestWord)
        if stamp.mayBeNumbers, let (digits, scale) = bytes.withUnsafeBufferPointer(DigitText.decimal) {
            stamp.bounds = NumberBounds(digits...digits, scale: scale)
        }
        return stamp
    }

    /// It has no branch on the class of a byte, because the ends of words are unpredictable.
    @inline(never)
    static func kinds(_ value: UnsafeBufferPointer<UInt8>, _ table: UnsafeBufferPointer<UInt16>) -> (classes: UInt16, longestWord: Int) {
        var (classes, run, longest): (UInt16, Int, Int) = (0, 0, 0)
        for byte in value {
            let kind = table[Int(byte)]
            classes |= kind
            run = (run &+ 1) & ((0 &- Int(kind & ByteClasses.word)) >> 63)
            longest = max(longest, run)
        }
        return (classes, longest)
    }

    func union(_ other: ColumnStamp) -> ColumnStamp {
        ColumnStamp(
            classes: classes.union(other.classes), shortest: min(shortest, other.shortest), longest: max(longest, other.longest),
            longestWord: max(longestWord, other.longestWord), bounds: other.bounds.flatMap { bounds?.union($0) })
    }

    /// Whether every value keeps the rule, as far as that is known without the values.
    func proves(_ rule: SlotRule) -> Bool {
        switch rule {
        case .anything: true
        case .plain(let orEmpty):
            classes.isDisjoint(with: [.quote, .backslash, .control, .punctuation, .space]) && (orEmpty || shortest > 0)
        case .word: classes.isDisjoint(with: [.quote, .control, .space])
        case .unescaped(let orEmpty): classes.isDisjoint(with: [.backslash, .control]) && (orEmpty || shortest > 0)
        case .notEnding(let byte): classes.isDisjoint(with: ByteClasses(CollectionOfOne(byte)))
        case .scalar: classes.isSubset(of: [.digit, .dash, .dot])
        case .classes(let allowed): classes.isSubset(of: allowed)
        case .numbers(let range, let length):
            bounds?.isWithin(range) == true && (length == nil || classes == .digit && shortest == length && longest == length)
        case .each(let rule): rule.sufficient.map(proves) ?? false
        case .both(let first, let second): proves(first) && proves(second)
        }
    }

    func encode(_ out: inout [UInt8]) {
        out.append(varint: Int(classes.rawValue))
        out.append(varint: shortest)
        out.append(varint: longest - shortest)
        out.append(varint: longestWord)
    }

    static func decode(_ reader: inout ByteReader) throws(FormatError) -> ColumnStamp {
        let classes = ByteClasses(rawValue: UInt16(truncatingIfNeeded: try reader.varint()))
        let shortest = try reader.varintCount()
        let longest = shortest + (try reader.varintCount())
        return ColumnStamp(classes: classes, shortest: shortest, longest: longest, longestWord: try reader.varintCount())
    }

    static func longestWord(_ bytes: ArraySlice<UInt8>) -> Int {
        bytes.withUnsafeBufferPointer { bytes in ByteClasses.table.withUnsafeBufferPointer { kinds(bytes, $0).longestWord } }
    }
}
