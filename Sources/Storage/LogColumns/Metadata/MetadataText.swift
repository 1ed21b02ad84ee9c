import LogModel
import LogScan

/// Structured metadata as text that templates can be made of: for each pair the name, a byte 1, the value, a byte 2.
public enum MetadataText {
    static let nameEnd: UInt8 = 1
    static let valueEnd: UInt8 = 2

    /// The texts of the rows one behind the other, and where they end. Nil: a name or value holds one of these bytes, or a zero.
    public static func texts(_ sets: ByteTexts, codes: [UInt32]) -> (bytes: [UInt8], ends: [UInt32])? {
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
            let (name, value) = (try reader.bytes(count: reader.varintCount()), try reader.bytes(count: reader.varintCount()))
            var least = UInt8.max
            out.append(atMost: name.count + value.count + 2) { out in
                for at in name.indices { (out[at], least) = (name[at], min(least, name[at])) }
                let second = out + name.count + 1
                for at in value.indices { (second[at], least) = (value[at], min(least, value[at])) }
                (out[name.count], second[value.count]) = (nameEnd, valueEnd)
                return name.count + value.count + 2
            }
            guard least > valueEnd else { throw FormatError(.invalid("a byte that ends names"), at: reader.offset) }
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

    /// Distinct sets, 0 being the empty one, and for each row the number of its set. They have no hidden tags: see ``LogBatch/tagHashes``.
    static func sets(_ bytes: [UInt8], ends: [UInt32], tagHashes: inout [UInt64]) throws(FormatError) -> (sets: [[UInt8]], codes: [UInt32])
    {
        var sets: [[UInt8]] = [[]]
        var codes: [UInt32] = []
        codes.reserveCapacity(ends.count)
        var numbers = NumberedTexts()
        var start = 0
        let hasTags = bytes.withUnsafeBytes { Bytes.find(EntryTag.nameBytes, in: $0) != nil }
        tagHashes = Array(repeating: 0, count: hasTags ? ends.count : 0)
        let joinNames = bytes.withUnsafeBytes(JoinTag.mayBe) ? JoinTag.names.map { Array($0.utf8) } : []
        for end in ends {
            var text = bytes[start..<Int(end)]
            if hasTags, let tag = value(of: EntryTag.nameBytes, in: text) {
                tagHashes[codes.count] = tag.withUnsafeBytes { KeyedHash.stable($0) }
                text = removing(tag, named: EntryTag.nameBytes, from: text)
            }
            if !joinNames.isEmpty && text.withUnsafeBytes(JoinTag.mayBe) {
                for name in joinNames {
                    if let tag = value(of: name, in: text) { text = removing(tag, named: name, from: text) }
                }
            }
            start = Int(end)
            // Rows that are not looked at have no text.
            if text.isEmpty {
                codes.append(0)
                continue
            }
            let (number, isNew) = text.withUnsafeBytes { numbers.number(of: $0) }
            codes.append(UInt32(number + 1))
            guard isNew else { continue }
            sets.append([])
            sets[sets.count - 1].reserveCapacity(text.count)
            try appendSet(text, to: &sets[sets.count - 1])
        }
        return (sets, codes)
    }

    /// - Parameter value: a slice of the text.
    private static func removing(_ value: ArraySlice<UInt8>, named name: [UInt8], from text: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
        let before = text[..<(value.startIndex - 1 - name.count)]
        return value.endIndex + 1 == text.endIndex ? before : before + text[(value.endIndex + 1)...]
    }

    /// One text as ``MetadataCodec`` has it.
    static func appendSet(_ text: ArraySlice<UInt8>, to out: inout [UInt8]) throws(FormatError) {
        let isWhole = text.withUnsafeBufferPointer { text in
            var start = 0
            while let middle = text[start...].firstIndex(of: nameEnd), let end = text[middle...].firstIndex(of: valueEnd) {
                let text = UnsafeRawBufferPointer(text)
                out.append(counted: .init(rebasing: text[start..<middle]), and: .init(rebasing: text[(middle + 1)..<end]))
                start = end + 1
            }
            return start == text.count
        }
        guard isWhole else { throw FormatError(.invalid("metadata without an end"), at: text.startIndex) }
    }
}
