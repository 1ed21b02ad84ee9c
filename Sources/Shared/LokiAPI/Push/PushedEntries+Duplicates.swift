import LogModel

extension PushedEntries {
    /// Returns timestamps with which deduplication keeps every entry, or nil if none has to move.
    ///
    /// Each repetition moves by another nanosecond: `a b a c` at 0 0 0 0 get 0 0 1 0. Other entries
    /// stay in place, so they are deduplicated in whichever batch they are sent again.
    ///
    /// - Parameter isFixed: whether a row stays in place, and moves no other.
    package func timesSeparatingDuplicates(except isFixed: (Int) -> Bool = { _ in false }) -> [Timestamp]? {
        var times = columns.timestamps
        var hasMoved = false
        for rows in rowsByLabels() {
            if zip(rows, rows.dropFirst()).allSatisfy({ times[$0] < times[$1] }) { continue }
            let order = rows.sorted { (times[$0], $0) < (times[$1], $1) }
            var start = 0
            while start < order.count {
                // Rows can collide only within a run whose times, if all were moved, would leave no gap.
                var end = start + 1
                var latest = times[order[start]]
                while end < order.count, times[order[end]] <= latest {
                    latest = latest.saturatingAdd(1)
                    end += 1
                }
                if end - start > 1, separate(order[start..<end], &times, isFixed) { hasMoved = true }
                start = end
            }
        }
        return hasMoved ? times : nil
    }

    package mutating func setTimestamps(_ times: [Timestamp]) {
        var moved = columns
        moved.timestamps = times
        self = PushedEntries(streams: streams, columns: moved)
    }

    /// Two streams have equal labels if a derived or redacted label made them so.
    private func rowsByLabels() -> [[Int]] {
        var rows: [Labels: [Int]] = [:]
        for stream in streams { rows[stream.labels, default: []] += stream.rows }
        return Array(rows.values)
    }

    /// - Parameter rows: ascending by time.
    /// - Returns: whether a row has moved.
    private func separate(_ rows: ArraySlice<Int>, _ times: inout [Timestamp], _ isFixed: (Int) -> Bool) -> Bool {
        var index = HashIndex()
        /// The latest row of each content.
        var latest: [Int] = []
        var hasMoved = false
        for row in rows where !isFixed(row) {
            var time = times[row]
            let hash = contentHash(row)
            if let number = index.number(hash, where: { columns.isSameEntry(latest[$0], row) }) {
                time = max(time, times[latest[number]].saturatingAdd(1))
                latest[number] = row
            } else {
                index.add(hash)
                latest.append(row)
            }
            if times[row] != time { hasMoved = true }
            times[row] = time
        }
        return hasMoved
    }

    private func contentHash(_ row: Int) -> Int {
        let line = columns.lines[columns.lineRange(row)].withUnsafeBytes(KeyedHash.of)
        let metadata = columns.sentMetadata(ofRow: row).withUnsafeBytes(KeyedHash.of)
        return line &* 31 &+ metadata
    }
}

extension EntryColumns {
    /// Returns the metadata that counts for deduplication.
    func sentMetadata(ofRow row: Int) -> ArraySlice<UInt8> {
        guard withMetadata(of: row..<row + 1, JoinTag.mayBe) else {
            return metadata[metadataRange(row)]
        }
        var sent = metadata(ofRow: row)
        JoinTag.remove(from: &sent)
        return sent.encoded[...]
    }

    fileprivate func isSameEntry(_ first: Int, _ second: Int) -> Bool {
        lines[lineRange(first)] == lines[lineRange(second)]
            && sentMetadata(ofRow: first) == sentMetadata(ofRow: second)
    }

    /// Returns the value of a row's metadata by its name.
    func metadataValue(_ name: [UInt8], of row: Int) -> ArraySlice<UInt8>? {
        let encoded = metadata[metadataRange(row)]
        return encoded.withUnsafeBytes { bytes -> ArraySlice<UInt8>? in
            var reader = ByteReader(bytes)
            do throws(FormatError) {
                while !reader.atEnd {
                    let isWanted = try reader.bytes(count: reader.varintCount()).elementsEqual(name)
                    let value = try reader.bytes(count: reader.varintCount())
                    if isWanted { return encoded.dropLast(reader.left).suffix(value.count) }
                }
            } catch { preconditionFailure("a decoder wrote invalid metadata: \(error)") }
            return nil
        }
    }
}
