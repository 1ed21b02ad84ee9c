/// The metadata that the server adds to an entry of several pushed lines. No query returns it, and
/// it is no part of the entry's identity (docs/format/joined-entries.md).
public enum JoinTag {
    /// The nanoseconds from the entry's first pushed line to its last.
    public static let spanName = "sigyn_join_span"
    /// The references of the entries that this one replaces. They have its stream and timestamp.
    public static let replacedName = "sigyn_join_replaces"
    public static let names = [replacedName, spanName]

    private static let prefixBytes = Array("sigyn_join_".utf8)
    private static let spanBytes = Array(spanName.utf8)
    private static let replacedBytes = Array(replacedName.utf8)

    public static func isName(_ name: UnsafeRawBufferPointer) -> Bool {
        isSpanName(name) || Bytes.equal(name, replacedBytes)
    }

    public static func isSpanName(_ name: UnsafeRawBufferPointer) -> Bool {
        Bytes.equal(name, spanBytes)
    }

    /// Returns false if the metadata, of one or more rows, has no tag.
    public static func mayBe(in metadata: UnsafeRawBufferPointer) -> Bool {
        Bytes.find(prefixBytes, in: metadata) != nil
    }

    /// Returns false if the metadata, of one or more rows, replaces no entry.
    public static func mayReplace(_ metadata: UnsafeRawBufferPointer) -> Bool {
        Bytes.find(replacedBytes, in: metadata) != nil
    }

    public static func remove(from metadata: inout Labels) {
        for name in names { metadata[name] = nil }
    }

    public static func text(ofReferences references: [UInt64]) -> String {
        references.map { String($0, radix: 16) }.joined(separator: ".")
    }
}

extension EntryColumns {
    public func metadata(ofRow row: Int) -> Labels {
        withMetadata(of: row..<row + 1) { Labels(encodedUnchecked: $0) }
    }

    /// Calls `body` with the encoded metadata of some rows.
    public func withMetadata<T>(of rows: Range<Int>, _ body: (UnsafeRawBufferPointer) -> T) -> T {
        let start = rows.isEmpty ? 0 : metadataRange(rows.lowerBound).lowerBound
        let end = rows.isEmpty ? 0 : metadataRange(rows.upperBound - 1).upperBound
        return metadata.withUnsafeBytes { body(UnsafeRawBufferPointer(rebasing: $0[start..<end])) }
    }

    public mutating func append(time: Timestamp, line: ArraySlice<UInt8>, metadata: Labels) {
        line.withUnsafeBytes { line in
            metadata.encoded.withUnsafeBytes { append(time: time, line: line, metadata: $0) }
        }
    }

    /// Returns nil unless the server has joined the row.
    public func span(ofRow row: Int) -> Int64? {
        guard withMetadata(of: row..<row + 1, JoinTag.mayBe) else { return nil }
        return metadata(ofRow: row)[JoinTag.spanName].flatMap { Int64($0) }.map { max(0, $0) }
    }

    /// Returns the time of the row's last pushed line.
    public func lastTime(ofRow row: Int) -> Timestamp {
        timestamps[row].saturatingAdd(span(ofRow: row) ?? 0)
    }

    /// Returns the references of the entries that the row replaces.
    public func replacedReferences(ofRow row: Int) -> [UInt64] {
        guard withMetadata(of: row..<row + 1, JoinTag.mayReplace) else { return [] }
        let text = metadata(ofRow: row)[JoinTag.replacedName] ?? ""
        return text.split(separator: ".").compactMap { UInt64($0, radix: 16) }
    }
}
