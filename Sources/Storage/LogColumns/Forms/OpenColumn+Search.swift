import LogModel
import LogScan

extension OpenColumn {
    /// Values that hold the needle, a bit each; nil: none does.
    ///
    /// - Parameter times: of the values' rows: what some forms are written from.
    func holding(_ needle: LineNeedle, times: (Int) -> Timestamp) throws(FormatError) -> RowBits? {
        switch plain?.kind {
        case .constant?: return Self.search(pieces[0].cursor.texts, needle) == nil ? nil : RowBits(all: count)
        case .dictionary?:
            let cursor = pieces[0].cursor
            guard let found = Self.search(cursor.texts, needle) else { return nil }
            return RowBits(cursor.codes, among: (0..<found.count).map { found[$0] })
        case .hex? where needle.bytes.count == pieces[0].cursor.width: return pieces[0].cursor.wholeHex(needle, count: count)
        default: return Self.search(try written(times), needle)
        }
    }

    private static func search(_ texts: StoredTexts, _ needle: LineNeedle) -> RowBits? {
        let rows = LineSearch.rows(texts, holding: needle)
        return rows.isEmpty ? nil : RowBits(rows, count: texts.count)
    }

    /// What `body` makes of each value; of those that are known to repeat it is asked once.
    @inline(__always)
    func map<T>(times: (Int) -> Timestamp, _ body: (UnsafeRawBufferPointer) -> T) throws(FormatError) -> [T] {
        switch plain?.kind {
        case .constant?: return Array(repeating: body(pieces[0].cursor.texts.bytes.raw), count: count)
        case .dictionary?:
            let cursor = pieces[0].cursor
            var known = [T?](repeating: nil, count: cursor.texts.count)
            return cursor.codes.buffer.map { code in
                if let verdict = known[Int(code)] { return verdict }
                let verdict = body(cursor.texts[Int(code)].raw)
                known[Int(code)] = verdict
                return verdict
            }
        default:
            let texts = try written(times)
            return (0..<count).map { body(texts[$0].raw) }
        }
    }

    /// Whether each value passes.
    ///
    /// - Parameter value: the only one that does, where that is so.
    func verdicts(only value: [UInt8]?, times: (Int) -> Timestamp, _ passes: (UnsafeRawBufferPointer) -> Bool) throws(FormatError) -> [Bool]
    {
        guard let value, let cursor = plain, cursor.kind == .hex else { return try map(times: times, passes) }
        var verdicts = [Bool](repeating: false, count: count)
        if value.count == cursor.width, let found = cursor.wholeHex(LineNeedle(value), count: count) {
            for index in found.rows { verdicts[Int(index)] = true }
        }
        return verdicts
    }

    /// Whether all values are JSON numbers, `true` or `false`.
    enum Scalars { case all, withNull, notAll }

    /// - Precondition: no value has a colon, so none is a time.
    func scalars() throws(FormatError) -> Scalars {
        if let knownScalars { return knownScalars }
        let repeats = plain?.kind == .constant || plain?.kind == .dictionary
        let texts = repeats ? pieces[0].cursor.texts : try written { _ in 0 }
        var found = Scalars.all
        for number in 0..<texts.count where found != .notAll {
            let value = texts[number].buffer
            if FieldScan.isNumber(value) || value.elementsEqual("true".utf8) || value.elementsEqual("false".utf8) { continue }
            found = value.elementsEqual("null".utf8) ? .withNull : .notAll
        }
        knownScalars = found
        return found
    }

    /// False: no value ends in this byte, in which no number does.
    func mayEnd(in byte: UInt8) -> Bool {
        guard tail.isEmpty, let last = pieces.last else { return tail.last == byte }
        let texts = last.cursor.texts
        return (0..<texts.count).contains { texts[$0].buffer.last.map { $0 == byte } ?? (plain == nil) }
    }
}
