extension EntryColumns {
    /// Gives back the room that arrays keep for growing, where it is more than an eighth.
    public mutating func trim() {
        Self.trim(&timestamps)
        Self.trim(&lineEnds)
        Self.trim(&lines)
        Self.trim(&metadataEnds)
        Self.trim(&metadata)
    }

    private static func trim<T: BitwiseCopyable>(_ array: inout [T]) {
        guard array.capacity - array.count > array.count / 8 + 2 else { return }
        let count = array.count
        array = [T](unsafeUninitializedCapacity: count) { out, used in
            _ = out.initialize(from: array)
            used = count
        }
    }

    /// Takes out all rows behind the first so many.
    public mutating func keepFirst(_ rows: Int) {
        if rows >= count { return }
        lines.removeLast(lines.count - (rows == 0 ? 0 : Int(lineEnds[rows - 1])))
        if !metadataEnds.isEmpty {
            metadata.removeLast(metadata.count - (rows == 0 ? 0 : Int(metadataEnds[rows - 1])))
            metadataEnds.removeLast(metadataEnds.count - rows)
            if metadata.isEmpty { metadataEnds = [] }
        }
        lineEnds.removeLast(lineEnds.count - rows)
        timestamps.removeLast(timestamps.count - rows)
    }
}
