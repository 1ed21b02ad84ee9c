import LogScan

/// What a piece of a needle asks of the values that hold it, before any of them is looked at: the counterpart of ``ColumnStamp``.
struct NeedleStamp: Equatable, Sendable {
    private let count: Int
    private let longestWord: Int
    /// Classes that must be there.
    private let classes: ByteClasses
    /// Folded letters, of which either case will do.
    private let hasHexLetters: Bool
    private let hasOtherLetters: Bool

    init(_ piece: ArraySlice<UInt8>, isFolded: Bool) {
        count = piece.count
        longestWord = ColumnStamp.longestWord(piece)
        let letters: ByteClasses = isFolded ? [.lowerHex, .lower] : []
        let all = ByteClasses(piece)
        classes = all.subtracting(letters)
        hasHexLetters = isFolded && all.contains(.lowerHex)
        hasOtherLetters = isFolded && all.contains(.lower)
    }

    /// False: no value of the column holds the piece, or is it if it `isWhole`.
    func mayLie(in stamp: ColumnStamp, isWhole: Bool = false) -> Bool {
        if count > stamp.longest || longestWord > stamp.longestWord || isWhole && count < stamp.shortest { return false }
        return stamp.classes.isSuperset(of: classes)
            && (!hasHexLetters || !stamp.classes.isDisjoint(with: [.lowerHex, .upperHex]))
            && (!hasOtherLetters || !stamp.classes.isDisjoint(with: [.lower, .upper]))
    }
}
