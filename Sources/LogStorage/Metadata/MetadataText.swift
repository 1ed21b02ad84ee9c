import LogModel

/// Structured metadata as text that templates can be made of: for each pair the name, a byte 1, the value, a byte 2.
enum MetadataText {
    static let nameEnd: UInt8 = 1
    static let valueEnd: UInt8 = 2

    /// The texts of the rows one behind the other, and where they end. Nil: a name or value holds one of these bytes, or a zero.
    static func texts(_ sets: ByteTexts, codes: [UInt32]) -> (bytes: [UInt8], ends: [UInt32])? {
        var bytes: [UInt8] = []
        var ends: [UInt32] = []
        bytes.reserveCapacity(sets.bytes.count)
        ends.reserveCapacity(codes.count)
        for code in codes {
            let isWritten = sets.withBytes(Int(code)) { (try? append($0, to: &bytes)) != nil }
            guard isWritten, bytes.count < 1 << 31 else { return nil }
            ends.append(UInt32(bytes.count))
        }
        return (bytes, ends)
    }

    private static func append(_ set: UnsafeRawBufferPointer, to out: inout [UInt8]) throws(FormatError) {
        var reader = ByteReader(set)
        while !reader.atEnd {
            for end in [nameEnd, valueEnd] {
                let part = try reader.bytes(count: reader.varintCount())
                guard part.allSatisfy({ $0 > valueEnd }) else { throw FormatError(.invalid("a byte that ends names"), at: reader.offset) }
                out.append(contentsOf: part)
                out.append(end)
            }
        }
    }

    /// What stands under a name in one text; nil: nothing.
    static func value(of name: [UInt8], in text: ArraySlice<UInt8>) -> ArraySlice<UInt8>? {
        var rest = text
        while let nameEnd = rest.firstIndex(of: nameEnd), let valueEnd = rest[nameEnd...].firstIndex(of: valueEnd) {
            if rest[..<nameEnd].elementsEqual(name) { return rest[(nameEnd + 1)..<valueEnd] }
            rest = rest[(valueEnd + 1)...]
        }
        return nil
    }

    /// Distinct sets, 0 being the empty one, and for each row the number of its set.
    static func sets(_ bytes: [UInt8], ends: [UInt32]) throws(FormatError) -> (sets: [[UInt8]], codes: [UInt32]) {
        var sets: [[UInt8]] = [[]]
        var codes: [UInt32] = []
        codes.reserveCapacity(ends.count)
        var numbers: [ArraySlice<UInt8>: UInt32] = [:]
        var start = 0
        for end in ends {
            let text = bytes[start..<Int(end)]
            start = Int(end)
            // Rows that are not looked at have no text.
            if text.isEmpty {
                codes.append(0)
                continue
            }
            if let known = numbers[text] {
                codes.append(known)
                continue
            }
            numbers[text] = UInt32(sets.count)
            codes.append(UInt32(sets.count))
            sets.append([])
            try appendSet(text, to: &sets[sets.count - 1])
        }
        return (sets, codes)
    }

    /// One text as ``MetadataCodec`` has it.
    static func appendSet(_ text: ArraySlice<UInt8>, to out: inout [UInt8]) throws(FormatError) {
        let isWhole = text.withUnsafeBufferPointer { text in
            var (start, end) = (0, nameEnd)
            for at in text.indices where text[at] == end {
                out.append(varint: at - start)
                out += UnsafeBufferPointer(rebasing: text[start..<at])
                (start, end) = (at + 1, end == nameEnd ? valueEnd : nameEnd)
            }
            return start == text.count && end == nameEnd
        }
        guard isWhole else { throw FormatError(.invalid("metadata without an end"), at: text.startIndex) }
    }
}
