import LogModel
import LogScan

/// The templates of a segment, and the names of their slots (docs/format/segment.md, "Indexes").
public struct TemplateTable: Sendable {
    public private(set) var templates: [LineTemplate]
    /// The numbers of the names of all slots, template after template. Empty before version 8.
    private var names: [UInt32] = []
    /// By template, where its names begin.
    private var starts: [Int] = []
    private(set) var nameCount = 0

    /// For a segment whose block indexes list the columns of their slots.
    public init(_ templates: [LineTemplate]) { self.templates = templates }

    /// The memory beside the templates.
    var namesBytes: Int { 4 * names.count + 8 * starts.count }

    func names(of number: Int) -> ArraySlice<UInt32> {
        names[starts[number]..<starts[number] + templates[number].slots]
    }

    /// Decodes the table of a segment. Templates that are among `known` share its memory.
    public init(_ reader: inout ByteReader, version: UInt32, sharing known: [LineTemplate])
        throws(FormatError)
    {
        let hasShapes = version >= SegmentFormat.shapesVersion
        var index = HashIndex(capacity: known.count)
        for template in known { index.add(template.text.hash) }
        templates = try (0..<reader.elementCount()).map { _ throws(FormatError) in
            let head = try reader.varintCount()
            let isShape = hasShapes && head & 1 == 1
            let bytes = try reader.bytes(count: hasShapes ? head >> 1 : head)
            let hash = KeyedHash.of(bytes)
            let number = index.number(hash) {
                known[$0].text.isShape == isShape && Bytes.equal(bytes, known[$0].bytes)
            }
            return number.map { known[$0] }
                ?? LineTemplate(TemplateText(Array(bytes), hash: hash, isShape: isShape))
        }
        if hasShapes { try decodeNames(&reader) }
    }

    private mutating func decodeNames(_ reader: inout ByteReader) throws(FormatError) {
        starts.reserveCapacity(templates.count)
        for number in templates.indices {
            starts.append(names.count)
            for _ in 0..<templates[number].slots {
                let name = try reader.varintCount()
                guard name <= nameCount else {
                    throw FormatError(
                        .invalid("slot name \(name) of \(nameCount)"), at: reader.offset)
                }
                names.append(UInt32(truncatingIfNeeded: name == 0 ? nameCount : name - 1))
                if name == 0 { nameCount += 1 }
            }
        }
    }

    public static func encode(_ templates: [LineTemplate], _ out: inout [UInt8]) {
        out.append(varint: templates.count)
        for template in templates {
            out.append(varint: template.bytes.count << 1 | (template.text.isShape ? 1 : 0))
            out += template.bytes
        }
        var numbers: [Int: Int] = [:]
        for template in templates {
            for name in template.slotNames {
                let known = numbers[name]
                if known == nil { numbers[name] = numbers.count + 1 }
                out.append(varint: known ?? 0)
            }
        }
    }
}
