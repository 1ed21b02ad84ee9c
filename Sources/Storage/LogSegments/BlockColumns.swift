import LogColumns

/// The columns that entries of a block were read from; nil: they are stored in another way.
public struct BlockColumns {
    /// The entries have the ends of these lines, and not their bytes.
    var lines: UnwrittenLines?
    var metadata: ColumnBlock?

    public init(lines: UnwrittenLines? = nil, metadata: ColumnBlock? = nil) {
        self.lines = lines
        self.metadata = metadata
    }
}
