import LogModel

/// What a segment keeps of a block of columns beside its directory: enough to tell that a needle is not in it, and to find its columns.
public struct BlockIndex: Sendable {
    /// A template as the block uses it.
    public struct Template: Equatable, Sendable {
        /// Its number in the segment.
        public var number: Int
        /// Of each slot the column.
        var columns: [Int]
    }

    /// Of the segment.
    var version = SegmentFormat.version
    public var frames: [ColumnFrames.Range] = []
    public var templates: [Template] = []
    /// For each row its place in `templates`.
    public var codes: PackedIntegers
    var columns: [Column] = []
    /// In the segment's filters.
    public var grams = 0..<0
    public var keys = 0..<0
    /// By frame; empty before version 6.
    public var checksums: [UInt32] = []

    /// An estimate for a decoded index.
    func memoryBytes(encodedBytes: Int) -> Int {
        let slots = version < SegmentFormat.shapesVersion ? 0 : templates.reduce(0) { $0 + 6 + $1.columns.count }
        return 512 + 8 * (encodedBytes + slots)
    }

    public var dependsOnTimes: Bool { columns.contains(where: \.dependsOnTimes) }

    /// Computes ``checksums``.
    ///
    /// - Parameter stored: all frames.
    public mutating func addChecksums(of stored: [UInt8]) {
        stored.withUnsafeBytes { stored in
            var start = 0
            for frame in frames {
                checksums.append(CRC32C.checksum(UnsafeRawBufferPointer(rebasing: stored[start..<start + frame.storedBytes])))
                start += frame.storedBytes
            }
        }
    }

    public func encode(_ out: inout [UInt8]) {
        out.append(varint: frames.count)
        for frame in frames {
            out.append(varint: frame.rawBytes)
            out.append(varint: frame.storedBytes)
        }
        out.append(varint: templates.count)
        for template in templates { out.append(varint: template.number) }
        codes.encode(&out)
        out.append(varint: columns.count)
        for column in columns {
            out.append(varint: column.count)
            column.encode(&out)
        }
        for range in [grams, keys] {
            out.append(varint: range.lowerBound)
            out.append(varint: range.count)
        }
        for checksum in checksums { out.append(uint32: checksum) }
    }

    /// Decodes all but ``checksums``.
    ///
    /// - Parameters:
    ///   - rows: of the block.
    ///   - known: templates of the segment.
    ///   - version: of the segment.
    public static func decode(
        _ reader: inout ByteReader, rows: Int, known table: TemplateTable, filterBytes: Int, version: UInt32
    ) throws(FormatError) -> BlockIndex {
        let frames = try decodeFrames(&reader)
        let templates = try decodeTemplates(&reader, table, areNamed: version >= SegmentFormat.shapesVersion)
        var index = BlockIndex(
            version: version, frames: frames, templates: templates, codes: try PackedIntegers.decode(&reader, count: rows))
        let columnCount = try reader.elementCount()
        index.columns.reserveCapacity(columnCount)
        for _ in 0..<columnCount {
            let at = reader.offset
            let count = try reader.varintCount()
            guard count > 0 && count <= rows else { throw FormatError(.invalid("a column of \(count) of \(rows) rows"), at: at) }
            index.columns.append(try Column.decode(&reader, Column.Head(version: version, count: count)))
        }
        var lastUser = [Int](repeating: -1, count: index.columns.count)
        for (place, template) in templates.enumerated() {
            for column in template.columns {
                guard column < lastUser.count else { throw FormatError(.invalid("a slot without a column"), at: reader.offset) }
                guard lastUser[column] != place else { throw FormatError(.invalid("two slots with one column"), at: reader.offset) }
                lastUser[column] = place
            }
        }
        index.grams = try range(&reader, below: filterBytes)
        index.keys = try range(&reader, below: filterBytes)
        guard index.grams.count & (index.grams.count - 1) == 0 else {
            throw FormatError(.invalid("a filter of \(index.grams.count) bytes"), at: reader.offset)
        }
        return index
    }

    /// Decodes only the numbers of the templates, from an index of version 8 or later.
    static func decodeTemplateNumbers(_ reader: inout ByteReader, below limit: Int) throws(FormatError) -> [Int] {
        _ = try decodeFrames(&reader)
        return try (0..<reader.elementCount()).map { _ throws(FormatError) in
            let number = try reader.varintCount()
            guard number < limit else { throw FormatError(.invalid("template \(number) of \(limit)"), at: reader.offset) }
            return number
        }
    }

    private static func decodeFrames(_ reader: inout ByteReader) throws(FormatError) -> [ColumnFrames.Range] {
        try (0..<reader.elementCount()).map { _ throws(FormatError) in
            let raw = try reader.varintCount()
            return ColumnFrames.Range(storedBytes: try reader.varintCount(), rawBytes: raw)
        }
    }

    /// - Parameter areNamed: each name of a slot has a column, in the order in which the names occur.
    private static func decodeTemplates(_ reader: inout ByteReader, _ table: TemplateTable, areNamed: Bool) throws(FormatError)
        -> [Template]
    {
        let known = table.templates
        let count = try reader.elementCount()
        var templates: [Template] = []
        templates.reserveCapacity(count)
        var columnOfName = [Int32](repeating: -1, count: table.nameCount)
        var columnCount: Int32 = 0
        // A template that is listed again would cost its slots for one byte.
        var isListed = RowBits(none: areNamed ? known.count : 0)
        for _ in 0..<count {
            let at = reader.offset
            let number = try reader.varintCount()
            guard number < known.count, !areNamed || !isListed[number] else {
                throw FormatError(.invalid("template \(number) of \(known.count)"), at: at)
            }
            var columns: [Int] = []
            if areNamed {
                isListed.insert(number)
                columns = table.names(of: number).map { name in
                    if columnOfName[Int(name)] < 0 {
                        columnOfName[Int(name)] = columnCount
                        columnCount &+= 1
                    }
                    return Int(columnOfName[Int(name)])
                }
            } else {
                columns.reserveCapacity(min(known[number].slots, reader.left))
                for _ in 0..<known[number].slots { columns.append(try reader.varintCount()) }
            }
            templates.append(Template(number: number, columns: columns))
        }
        return templates
    }

    private static func range(_ reader: inout ByteReader, below limit: Int) throws(FormatError) -> Range<Int> {
        let at = reader.offset
        let start = try reader.varintCount()
        let count = try reader.varintCount()
        guard count <= limit, start <= limit - count else { throw FormatError(.truncated(needed: start + count, left: limit), at: at) }
        return start..<start + count
    }
}
