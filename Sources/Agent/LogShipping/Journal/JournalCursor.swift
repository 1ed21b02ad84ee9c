/// The sequence number in one of journald's cursors, such as `s=739ad4;i=4ece7;b=6c7c60`.
struct JournalCursor {
    private let sequence: Substring
    private let number: UInt64

    /// Returns nil for a cursor of another form.
    init?(_ text: String) {
        let fields = text.split(separator: ";")
        guard let sequence = fields.first(where: { $0.hasPrefix("s=") }),
            let field = fields.first(where: { $0.hasPrefix("i=") }),
            let number = UInt64(field.dropFirst(2), radix: 16)
        else { return nil }
        self.sequence = sequence
        self.number = number
    }

    /// Returns the number of entries between the two; nil if they are not of one sequence, as after
    /// a reboot without a persistent journal.
    func entries(since earlier: JournalCursor?) -> UInt64? {
        guard let earlier, earlier.sequence == sequence, earlier.number < number else { return nil }
        return number - earlier.number - 1
    }
}
