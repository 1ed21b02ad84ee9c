import LogModel

/// Names that Prometheus and Loki take for labels: letters, digits and `_`, not a digit first.
public enum LabelName {
    public static func isValid(_ name: String) -> Bool {
        guard let first = name.utf8.first, !Bytes.isDigit(first) else { return false }
        return name.utf8.allSatisfy(Bytes.isNameByte)
    }

    /// `cs(User-Agent)` → `cs_User_Agent_`
    public static func sanitized(_ name: String) -> String {
        var out = name.utf8.map { Bytes.isNameByte($0) ? $0 : 0x5F }
        if out.first.map(Bytes.isDigit) ?? true { out.insert(0x5F, at: 0) }
        return String(decoding: out, as: UTF8.self)
    }
}
