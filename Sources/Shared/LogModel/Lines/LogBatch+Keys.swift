extension LogBatch {
    /// A key column without references, which each row would have to count.
    private struct Borrowed: BitwiseCopyable {
        let name: UnsafeRawBufferPointer
        let bytes: UnsafeRawBufferPointer
        let ends: UnsafeBufferPointer<UInt32>

        @inline(__always)
        func value(_ row: Int) -> UnsafeRawBufferPointer {
            UnsafeRawBufferPointer(rebasing: bytes[(row == 0 ? 0 : Int(ends[row - 1]))..<Int(ends[row])])
        }
    }

    /// The longest varint of a length.
    private static let lengthBytesMax = 5

    /// Appends for each row the ``Labels/encoded`` of a set, with the row's own values from ``keyColumns``.
    ///
    /// - Parameter rows: each with the number of the set that its line gives.
    public func appendLabels(of rows: [(row: Int, set: Int)], in sets: ByteTexts, to output: inout ByteTexts) {
        Self.borrow(keyColumns[...], after: []) { columns in
            sets.bytes.withUnsafeBytes { bytes in
                for (row, set) in rows {
                    let labels = UnsafeRawBufferPointer(rebasing: bytes[sets.range(set)])
                    guard lineCodes[row] < sharedLineCount else {
                        output.append(labels)
                        continue
                    }
                    let limit = columns.reduce(labels.count) { $0 + Self.lengthBytesMax + $1.value(row).count }
                    output.append(atMost: limit) { Self.write(labels, row, columns, to: $0) }
                }
            }
        }
    }

    @inline(__always)
    private static func write(_ labels: UnsafeRawBufferPointer, _ row: Int, _ columns: [Borrowed], to start: UnsafeMutablePointer<UInt8>)
        -> Int
    {
        var end = start
        var walk = LabelWalk(labels)
        while let (name, stored) = walk.next() {
            var value = stored
            for column in columns where ByteOrder.areEqual(column.name, name) && !column.value(row).isEmpty { value = column.value(row) }
            end.write(counted: name)
            end.write(counted: value)
        }
        return end - start
    }

    private static func borrow(_ rest: ArraySlice<KeyColumn>, after earlier: [Borrowed], _ body: ([Borrowed]) -> Void) {
        guard let column = rest.first else { return body(earlier) }
        column.name.withUnsafeBytes { name in
            column.bytes.withUnsafeBytes { bytes in
                column.ends.withUnsafeBufferPointer { ends in
                    borrow(rest.dropFirst(), after: earlier + [Borrowed(name: name, bytes: bytes, ends: ends)], body)
                }
            }
        }
    }
}
