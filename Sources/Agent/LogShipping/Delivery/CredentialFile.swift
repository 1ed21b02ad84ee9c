import HTTPTransport
import LogModel
import ObjectStores

/// A target's `bearer_token_file` or `password_file`, which is read again when the server rejects the credential.
package struct CredentialFile: Sendable, Equatable {
    var path: String
    /// nil: the file contains a bearer token.
    var user: String?

    package init(path: String, user: String? = nil) {
        self.path = path
        self.user = user
    }

    /// The secret in a file is its first line.
    package static func secret(in bytes: [UInt8]) -> String { String(decoding: bytes.prefix { $0 != 0x0A && $0 != 0x0D }, as: UTF8.self) }

    static func header(user: String?, secret: String) -> HTTPHeader {
        HTTPHeader("Authorization", user.map { "Basic " + Base64.encoded(Array("\($0):\(secret)".utf8)) } ?? "Bearer " + secret)
    }

    package func header(on disk: any Disk) throws(DiskError) -> HTTPHeader {
        Self.header(user: user, secret: Self.secret(in: try disk.open(path).readAll()))
    }
}
