/// The columns that entries of a block were read from; nil: they are stored in another way.
struct BlockColumns {
    var lines: ColumnBlock?
    var metadata: ColumnBlock?
}
