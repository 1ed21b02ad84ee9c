/// Finds secrets in the names of labels and fields. A parser has replaced their punctuation, so the
/// JSON key `ann@example.com` is the name `ann_example_com`, which no preset matches.
public enum SecretKeyName {
    /// Top-level domains that are no usual word of a name.
    private static let domains: Set<Substring> = [
        "com", "edu", "gov", "au", "br", "ch", "cn", "de", "fr", "jp", "nl", "pl", "ru", "se", "uk",
    ]
    /// These count only at the end of a name.
    private static let finalDomains: Set<Substring> = ["org", "net", "eu"]
    /// These also end short ordinary names, as in `disk_read_io`, so they need a longer one.
    private static let wordLikeDomains: Set<Substring> = ["io", "ai", "co", "me"]
    /// No token or card number is shorter.
    private static let tokenBytesMin = 13

    /// - Parameter keys: the JSON keys that the name was made of, if they are known.
    public static func masked(_ name: String, keys: [String] = []) -> String {
        let isSecret = keys.isEmpty ? mayHaveBeenSecret(name) : keys.contains(where: hasSecret)
        return isSecret ? TextMask.replacement : name
    }

    /// Masks secrets, and each word of a query or a message that may be such a name.
    public static func masked(in text: String) -> String {
        TextMask.secrets.masked(text).replacing(/[A-Za-z0-9_]+/) { masked(String($0.output)) }
    }

    /// Whether the name has a token or a URL, or ends in an address. Receivers route by names such as
    /// `eks_amazonaws_com_nodegroup`, so a domain within a name is not enough for them.
    static func isEvident(_ name: String) -> Bool {
        let endings = possibleDomains(in: name)
        if let last = endings.last {
            if domains.contains(last) || finalDomains.contains(last) { return true }
            if endings.count > 1 && wordLikeDomains.contains(last) { return true }
        }
        // `://` has become three underscores, and a URL may have a password.
        if name.dropFirst().contains("___") { return true }
        return name.utf8.count >= tokenBytesMin
            && ["_", "-", ".", " "].contains { hasSecret(name.replacing("_", with: $0)) }
    }

    private static func mayHaveBeenSecret(_ name: String) -> Bool {
        isEvident(name) || possibleDomains(in: name).contains(where: domains.contains)
    }

    private static func possibleDomains(in name: String) -> ArraySlice<Substring> {
        name.lowercased().split(separator: "_").dropFirst(2)
    }

    private static func hasSecret(_ text: String) -> Bool { TextMask.secrets.masked(text) != text }
}
