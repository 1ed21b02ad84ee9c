/// A text as a new beginning for the previous one. The state of a rule group begins with the time of its evaluation, and mostly nothing else
/// changes.
struct PrefixEdit: Equatable, Sendable {
    var prefix: String
    /// The bytes at the end of the previous text that stay.
    var kept: Int

    func applied(to old: String) -> String? {
        kept <= old.utf8.count ? prefix + String(decoding: old.utf8.suffix(kept), as: UTF8.self) : nil
    }
}

extension PrefixEdit {
    /// Returns nil if too little stays to be worth it.
    init?(from old: String, to new: String) {
        let bytes = Array(new.utf8)
        var kept = zip(old.utf8.reversed(), bytes.reversed()).prefix { $0 == $1 }.count
        while kept > 0 && UTF8.isContinuation(bytes[bytes.count - kept]) { kept -= 1 }
        guard kept >= 256 else { return nil }
        self.init(prefix: String(decoding: bytes.dropLast(kept), as: UTF8.self), kept: kept)
    }
}
