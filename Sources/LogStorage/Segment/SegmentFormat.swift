/// The constants of docs/format/segment.md, in the order of the bytes.
///
///     ┌────────┬─────────┬─────────┬───┬─────────┬─────────┬───────────┬────────┐
///     │ header │ block 0 │ block 1 │ … │ filters │ indexes │ directory │ footer │
///     └────────┴─────────┴─────────┴───┴─────────┴─────────┴───────────┴────────┘
enum SegmentFormat {
    /// "SIGYNSEG": first bytes of the file and last of the footer.
    static let magic: [UInt8] = Array("SIGYNSEG".utf8)
    static let version: UInt32 = 5
    /// Adds columns of fields and of blobs, sparse stream tables, and the ID index.
    static let fieldsVersion: UInt32 = 5
    /// What readers know.
    static let versions: ClosedRange<UInt32> = 1...5

    /// Returns the version for a segment with at most so many label names and streams.
    ///
    /// - Parameter hasOlderReaders: a rolling upgrade is in progress, whose old nodes read only version 4. The exception is a table that they
    ///   would hardly manage to write.
    static func version(names: Int, streams: Int, hasOlderReaders: Bool) -> UInt32 {
        hasOlderReaders && (names <= 64 || names * streams <= 1 << 26) ? 4 : version
    }

    /// magic, version u32, zero u32
    static let headerBytes = 16

    /// Columns of a block, in the order they stand in the file.
    enum Column: Int, CaseIterable {
        case times, lengths, lines, metadata
    }

    /// How a range is packed.
    enum Codec: UInt8 {
        case plain = 0
        case zstd = 1
        /// Lines as columns: frames that the block's index tells of.
        case columns = 2
        /// Times in planes, packed by zstd or, if that does not help, as they are.
        case planes = 3
    }

    /// directory offset u64, stored length u32, raw length u32, CRC-32C of the stored directory u32, version u32, magic
    static let footerBytes = 32

    /// A reader refuses a directory that claims to be larger: 1 GiB.
    static let directoryBytesMax = 1 << 30
    /// … and a column that claims to be larger: 2 GiB.
    static let columnBytesMax = 2 << 30
}
