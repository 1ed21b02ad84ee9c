import LogModel

/// The lines of a block of columns for who moves them: their lengths are known, and they are put together only when somebody asks.
public final class UnwrittenLines {
    public let block: ColumnBlock
    public let ends: [UInt32]
    private var written: [UInt8]?

    /// - Parameter lineBytes: what they must come to.
    public init(_ block: ColumnBlock, lineBytes: Int) throws(FormatError) {
        let memory = ColumnMemory()
        defer { withExtendedLifetime(memory) {} }
        // Of each column the length of its next value.
        let next = memory.allocate(UnsafeMutablePointer<UInt32>.self, block.index.columns.count)
        let stamps = block.index.columns.map { $0.stamp }
        for column in stamps.indices where stamps[column].shortest < stamps[column].longest {
            let open = try block.column(column)
            next[column] = memory.allocate(UInt32.self, open.count)
            next[column].initialize(
                repeating: UInt32(clamping: open.pieces.reduce(open.tail.count) { $0 + $1.text.count }), count: open.count)
            for piece in open.pieces { piece.cursor.addLengths(to: UnsafeMutableBufferPointer(start: next[column], count: open.count)) }
        }
        let templates = block.index.templates.map { template in
            var (fixed, varying) = (block.templates[template.number].bytes.count - template.columns.count, [Int]())
            for column in template.columns {
                if stamps[column].shortest < stamps[column].longest { varying.append(column) } else { fixed += stamps[column].longest }
            }
            return (fixed: fixed, varying: memory.copy(varying))
        }
        var end = 0
        ends = block.codes.map { code in
            end &+= templates[Int(code)].fixed
            for column in templates[Int(code)].varying.buffer {
                end &+= Int(next[column].pointee)
                next[column] += 1
            }
            return UInt32(truncatingIfNeeded: end)
        }
        self.block = block
        guard end == lineBytes else { throw FormatError(.invalid("lines total \(end) of \(lineBytes) bytes"), at: 0) }
    }

    public func bytes(_ range: Range<Int>) throws(FormatError) -> ArraySlice<UInt8> {
        if let written { return written[range] }
        var (lines, found): ([UInt8], [UInt32]) = ([], [])
        try block.render(nil, bytesMax: Int(ends.last ?? 0), into: &lines, ends: &found)
        guard found == ends else { throw FormatError(.invalid("line lengths differ from their columns"), at: 0) }
        written = lines
        return lines[range]
    }
}
