import LogModel

/// The random secrets that the server issues. Their prefix tells a node that an unknown one may be
/// in a part of the catalog that it has not read yet.
enum IssuedSecret: String, CaseIterable {
    case token = "sigyn_token_"
    case session = "sigyn_session_"
    /// A setup link or an invitation.
    case link = "sigyn_link_"

    init?(of text: String) {
        guard let kind = Self.allCases.first(where: { text.hasPrefix($0.rawValue) }) else {
            return nil
        }
        self = kind
    }

    func generate() -> Secret { Secret(rawValue + Self.randomText()) }

    static func randomText() -> String { Hex.text((0..<24).map { _ in .random(in: 0 ... .max) }) }

    static func digest(_ text: String) -> String { CryptoHash.sha256.hexDigest(Array(text.utf8)) }

    /// Returns the text without the random part of any secret in it.
    static func masked(_ text: String) -> String {
        guard text.utf8.contains(UInt8(ascii: "_")), text.contains("sigyn_") else { return text }
        return text.replacing(/(sigyn_(?:token|session|link)_)[0-9a-f]{8,}/) { $0.1 + Secret.mask }
    }

    /// Returns the end of a link's URL. Browsers send a fragment to no server.
    static func fragment(_ link: Secret) -> String { "#setup=" + link.revealed }
}
