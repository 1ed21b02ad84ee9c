import HTTPTransport
import LogModel

/// A credential with parts in Secrets Manager or SSM, which are read again when the server rejects it.
package struct CredentialSecret: Sendable, Equatable {
    /// A value or an ARN; nil for a bearer token.
    var user: String?
    /// A value or an ARN.
    var secret: String
    /// Returns the value of an ARN.
    var read: @Sendable (String) throws -> String

    package init(user: String?, secret: String, read: @escaping @Sendable (String) throws -> String) {
        self.user = user
        self.secret = secret
        self.read = read
    }

    package static func isARN(_ text: String) -> Bool { text.hasPrefix("arn:") }

    package static func == (a: Self, b: Self) -> Bool { a.user == b.user && a.secret == b.secret }

    func header() throws -> HTTPHeader { try CredentialFile.header(user: user.map(value), secret: value(of: secret)) }

    private func value(of text: String) throws -> String { Self.isARN(text) ? CredentialFile.secret(in: Array(try read(text).utf8)) : text }
}
