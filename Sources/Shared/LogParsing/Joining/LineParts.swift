import LineReading
import LogModel

/// Finds the parts into which Docker or a Kubernetes runtime has cut a long line, by the metadata
/// that agents pass on.
struct LineParts {
    private struct Part {
        /// Empty unless Docker's ID is passed on.
        var identifier = UnsafeRawBufferPointer(start: nil, count: 0)
        /// From 1.
        var ordinal: Int?
        /// That of the last part, in a row that has several.
        var lastOrdinal: Int?
        var isLast: Bool?
        /// Only `part` numbers it, a name that applications use too.
        var isDoubtful = false
    }

    let bytesMax: Int

    /// Docker cuts at 16 KiB, and Fluent Bit drops the bytes of a character that this divides.
    private static let partBytesMin = (16 << 10) - 4
    /// The server's mark of a line that still lacks parts.
    static let lastOrdinalName = "partial_through"
    private static let ordinalDigitsMax = 6
    /// The encoded metadata of any part has one of these.
    private static let cues = ["part", "logtag", "\u{2}_p"].map { Array($0.utf8) }

    static func isMark(_ name: LineText) -> Bool {
        name.equals("part") || name.equals("logtag") || name.equals("_p")
            || name.begins("partial_")
                && (name.equals("partial_id") || name.equals("partial_ordinal")
                    || name.equals("partial_last") || name.equals("partial_message")
                    || name.equals("partial_through"))
    }

    /// Whether a row is a part of a line, rather than a whole one.
    static func isPart(_ metadata: UnsafeRawBufferPointer) -> Bool {
        guard let part = part(metadata) else { return false }
        return part.isLast != true || part.ordinal ?? 1 > 1
    }

    /// Returns the number of the last part that a row has.
    static func lastOrdinal(_ metadata: UnsafeRawBufferPointer) -> Int? {
        part(metadata).flatMap { $0.lastOrdinal ?? $0.ordinal }
    }

    /// - Parameter open: gets the streams that have a part.
    func links(in pushed: PushedLines, open: inout Set<Int>) -> RowLinks {
        let columns = pushed.columns
        var links = RowLinks(rowCount: columns.count, joinsParts: true)
        columns.metadata.withUnsafeBytes { metadata in
            guard Self.cues.contains(where: { Bytes.find($0, in: metadata) != nil }) else { return }
            var writers = RowWriters()
            for (index, stream) in pushed.entries.streams.enumerated() {
                let hasPart = stream.rows.contains {
                    Self.isPart(metadata[columns.metadataRange($0)].buffer)
                }
                guard hasPart else { continue }
                open.insert(index)
                writers.forEach(in: stream.rows, of: columns) {
                    join($0, of: pushed, metadata: metadata, &links)
                }
            }
        }
        return links
    }

    private func join(
        _ rows: [Int], of pushed: PushedLines, metadata: UnsafeRawBufferPointer,
        _ links: inout RowLinks
    ) {
        let columns = pushed.columns
        func part(_ index: Int) -> Part? {
            Self.part(metadata[columns.metadataRange(rows[index])].buffer)
        }
        func size(_ index: Int) -> Int { columns.lineRange(rows[index]).count }
        var start = 0
        var continuesEntry = false
        while start < rows.count {
            guard let first = part(start) else {
                start += 1
                continue
            }
            let isFragment = continuesEntry || !first.isDoubtful && first.ordinal ?? 1 > 1
            var last = first
            var end = start + 1
            var bytes = pushed.size(ofRow: rows[start])
            continuesEntry = false
            while end < rows.count, let next = part(end),
                Self.continues(last, ofSize: size(end - 1), with: next)
            {
                bytes += pushed.addedSize(ofRow: rows[end])
                continuesEntry = bytes > bytesMax
                if continuesEntry { break }
                last = next
                end += 1
            }
            links.join(rows[start..<end])
            if end - start > 1, let ordinal = last.lastOrdinal ?? last.ordinal {
                links.setLastOrdinal(ordinal, of: rows[start])
            }
            let isLater = first.ordinal ?? 1 > 1
            let isDockers = end - start > 1 || size(start) >= Self.partBytesMin
            if isFragment || isLater && isDockers {
                links.markFragment(rows[start])
                // Without a number, its mark would let the next push continue it.
                if first.ordinal == nil && last.isLast == true { links.markWholeLine(rows[start]) }
            } else if end - start > 1 && !continuesEntry && last.isLast != false {
                links.markWholeLine(rows[start])
            }
            start = end
        }
    }

    /// The same for the metadata of two rows.
    static func continues(
        _ first: UnsafeRawBufferPointer, ofSize size: Int, with next: UnsafeRawBufferPointer
    ) -> Bool {
        guard let first = part(first), let next = part(next) else { return false }
        return continues(first, ofSize: size, with: next)
    }

    private static func continues(_ part: Part, ofSize size: Int, with next: Part) -> Bool {
        guard part.isLast != true, Bytes.equal(part.identifier, next.identifier) else {
            return false
        }
        if part.isDoubtful && size < partBytesMin { return false }
        guard let ordinal = part.lastOrdinal ?? part.ordinal else {
            return part.isLast == false && next.ordinal == nil
        }
        return next.ordinal == ordinal + 1
    }

    private static func number(_ text: LineText) -> Int? {
        guard text.count <= ordinalDigitsMax, text.allSatisfy(Bytes.isDigit) else { return nil }
        return text.reduce(0) { $0 * 10 + Int($1 - 0x30) }
    }

    private static func part(_ metadata: UnsafeRawBufferPointer) -> Part? {
        var part = Part()
        MetadataPairs.forEach(in: metadata) { name, value in
            if name.equals("partial_id") {
                part.identifier = value.buffer
            } else if name.equals("part") || name.equals("partial_ordinal") {
                guard let ordinal = number(value) else { return }
                part.ordinal = ordinal
                part.isDoubtful = name.equals("part")
            } else if name.equals("partial_through") {
                part.lastOrdinal = number(value)
            } else if name.equals("partial_last") {
                part.isLast = value.equals("true")
            } else if name.equals("logtag") || name.equals("_p") {
                if value.equals("P") || value.equals("F") { part.isLast = value.equals("F") }
            }
        }
        return part.ordinal == nil && part.isLast == nil ? nil : part
    }
}
