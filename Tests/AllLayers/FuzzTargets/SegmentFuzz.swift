import LogModel
import LogScan

extension FuzzTarget {
    /// A needle, and behind the first line feed a block of columns (``ColumnProbe``): what does not make sense is an error, and what does is
    /// read twice alike.
    static let segment = FuzzTarget(name: "segment") { input in
        let (needle, block) = firstLine(input)
        guard let once = try? ColumnProbe.read(block, needle: needle) else { return nil }
        guard let again = try? ColumnProbe.read(block, needle: needle) else { return "read once, and then not" }
        return once == again ? nil : "two readings differ"
    }

    /// A needle, and then lines: they must come back from their shapes. One byte of the block, which the needle chooses, is then changed.
    static let shapes = FuzzTarget(name: "shapes") { input in
        let (needle, text) = firstLine(input)
        // A carriage return stands for a line break within an entry.
        let lines = text.split(separator: 0x0A).prefix(1000).map { $0.map { $0 == 0x0D ? 0x0A : $0 } }
        if lines.isEmpty { return nil }
        guard var block = ColumnProbe.encode(lines), let read = try? ColumnProbe.read(block, needle: needle) else {
            return "the lines cannot be stored as columns"
        }
        if read.lines != lines { return "the lines have changed" }
        if !needle.isEmpty {
            let holding = lines.indices.filter { lines[$0].withUnsafeBytes(ColumnProbe.needle(needle).isFound) }
            if read.found.map(Int.init) != holding { return "the search finds other rows" }
        }
        let choice = input.withUnsafeBytes { KeyedHash.stable($0) }
        block[Int(choice >> 8) % block.count] ^= UInt8(truncatingIfNeeded: choice)
        _ = try? ColumnProbe.read(block, needle: needle)
        return nil
    }
}
