import HTTPTransport
import LogModel
import ObjectStores

/// A target's `bearer_token_file` or `password_file`, which is read again when the server rejects the credential.
struct CredentialFile: Sendable, Equatable {
    var path: String
    /// nil: the file contains a bearer token.
    var user: String?

    /// The secret in a file is its first line.
    static func secret(in bytes: [UInt8]) -> String { String(decoding: bytes.prefix { $0 != 0x0A && $0 != 0x0D }, as: UTF8.self) }

    static func header(user: String?, secret: String) -> HTTPHeader {
        HTTPHeader("Authorization", user.map { "Basic " + Base64.encoded(Array("\($0):\(secret)".utf8)) } ?? "Bearer " + secret)
    }

    func header(on disk: any Disk) throws(DiskError) -> HTTPHeader {
        Self.header(user: user, secret: Self.secret(in: try disk.open(path).readAll()))
    }
}
