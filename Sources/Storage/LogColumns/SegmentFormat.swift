/// The constants of docs/format/segment.md, in the order of the bytes.
///
///     ┌────────┬─────────┬─────────┬───┬─────────┬─────────┬───────────┬────────┐
///     │ header │ block 0 │ block 1 │ … │ filters │ indexes │ directory │ footer │
///     └────────┴─────────┴─────────┴───┴─────────┴─────────┴───────────┴────────┘
public enum SegmentFormat {
    /// "SIGYNSEG": first bytes of the file and last of the footer.
    public static let magic: [UInt8] = Array("SIGYNSEG".utf8)
    /// The only one that is written.
    public static let version: UInt32 = 8
    /// Adds columns of fields and of blobs, and sparse stream tables.
    public static let fieldsVersion: UInt32 = 5
    /// Adds a checksum for each frame, and moves templates and Bloom filters out of the directory and the trigram filters.
    public static let framesVersion: UInt32 = 6
    /// The first whose summary, filters, ID index and counts are used. Earlier segments are scanned.
    public static let indexedVersion: UInt32 = 7
    /// Adds shapes, the names of slots, and the bounds of numeric columns.
    public static let shapesVersion: UInt32 = 8
    /// What readers know.
    public static let versions: ClosedRange<UInt32> = 3...8

    /// Only hexadecimal columns of these widths are in the Bloom filter.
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
