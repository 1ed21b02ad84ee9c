/// The constants of docs/format/segment.md, in the order of the bytes.
///
///     ┌────────┬─────────┬─────────┬───┬─────────┬─────────┬───────────┬────────┐
///     │ header │ block 0 │ block 1 │ … │ filters │ indexes │ directory │ footer │
///     └────────┴─────────┴─────────┴───┴─────────┴─────────┴───────────┴────────┘
public enum SegmentFormat {
    /// "SIGYNSEG": first bytes of the file and last of the footer.
    public static let magic: [UInt8] = Array("SIGYNSEG".utf8)
    public static let version: UInt32 = 8
    /// Adds columns of fields and of blobs, sparse stream tables, and the ID index.
    public static let fieldsVersion: UInt32 = 5
    /// Adds the summary, addresses in the ID index, and a checksum for each frame.
    public static let summaryVersion: UInt32 = 6
    /// Counts rows by block and level, in several tables.
    public static let countTablesVersion: UInt32 = 7
    /// Replaces the keys of hexadecimal columns and of long words with those of runs.
    public static let runsVersion: UInt32 = 7
    /// Adds shapes, the names of slots, and the bounds of numeric columns.
    public static let shapesVersion: UInt32 = 8
    /// What readers know.
    public static let versions: ClosedRange<UInt32> = 3...8

    /// Returns the version for a segment with at most so many label names and streams.
    ///
    /// - Parameter newest: the newest version that every node reads. It is exceeded only for a table that version 4 would hardly manage to write.
    public static func version(names: Int, streams: Int, newest: UInt32) -> UInt32 {
        names <= 64 || names * streams <= 1 << 26 ? newest : max(newest, fieldsVersion)
    }

    /// Shorter values are in the Bloom filter of their block: an entry in the ID index would be a large part of their size.
    public static let idDigitsMin = 12

    /// With keys of runs, only hexadecimal columns of these widths are in the Bloom filter.
    static let shortHexWidths = 5..<16

    /// magic, version u32, zero u32
    public static let headerBytes = 16

    /// Columns of a block, in the order they stand in the file.
    public enum Column: Int, CaseIterable, Sendable {
        case times, lengths, lines, metadata
    }

    /// How a range is packed.
    public enum Codec: UInt8, Sendable {
        case plain = 0
        case zstd = 1
        /// Lines as columns: frames that the block's index tells of.
        case columns = 2
        /// Times in planes, packed by zstd or, if that does not help, as they are.
        case planes = 3
    }

    /// directory offset u64, stored length u32, raw length u32, CRC-32C of the stored directory u32, version u32, magic
    public static let footerBytes = 32

    /// A reader refuses a directory that claims to be larger: 1 GiB.
    public static let directoryBytesMax = 1 << 30
    /// … and a column that claims to be larger: 2 GiB.
    public static let columnBytesMax = 2 << 30
}
