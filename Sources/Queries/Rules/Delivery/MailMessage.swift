import GoTemplate
import LogModel

/// A notification as a plain-text e-mail (RFC 5322). Users' text appears only in Base64 or as printable ASCII, so it cannot add a header.
public struct MailMessage: Equatable, Sendable {
    /// An address without a display name, which is safe in a header and in an SMTP command.
    public struct Address: Equatable, Sendable {
        public let text: String

        public init?(_ text: String) {
            let parts = text.utf8.split(separator: UInt8(ascii: "@"), omittingEmptySubsequences: false)
            let isPlain = text.utf8.allSatisfy { $0 > 0x20 && $0 < 0x7F && !"<>()[],;:\\\"".utf8.contains($0) }
            guard isPlain, parts.count == 2, !parts.contains(where: \.isEmpty), text.utf8.count <= 254 else { return nil }
            self.text = text
        }
    }

    public let from: Address
    public let to: [Address]

    public init(from: Address, to: [Address]) { (self.from, self.to) = (from, to) }

    /// - Parameter identity: the same whenever this notification is sent again, so that mailboxes can drop the duplicate.
    public func bytes(_ message: ChatMessage, identity: String, at time: Timestamp) -> [UInt8] {
        let headers = [
            "From: Sigyn <\(from.text)>",
            "To: " + to.map(\.text).joined(separator: ",\r\n "),
            "Subject: " + Self.encoded(subject: message.subject(quotes: true)),
            "Date: " + GoTime(utcNanoseconds: time).formatted("Mon, 02 Jan 2006 15:04:05 -0700"),
            "Message-ID: <\(PercentEncoding.encode(identity))\(from.text.drop { $0 != "@" })>",
            // RFC 3834: prevents out-of-office replies.
            "Auto-Submitted: auto-generated",
            "MIME-Version: 1.0",
            "Content-Type: text/plain; charset=utf-8",
            "Content-Transfer-Encoding: base64",
        ]
        let text = Array((message.text(.plain, lengthMax: 64_000) + "\n").replacing("\n", with: "\r\n").utf8)
        // 57 bytes make a line of 76 characters.
        let body = stride(from: 0, to: text.count, by: 57).map { Base64.encoded(Array(text[$0...].prefix(57))) }
        return Array((headers + [""] + body + [""]).joined(separator: "\r\n").utf8)
    }

    /// RFC 2047: each encoded word holds whole characters, and its line has at most 76 bytes.
    private static func encoded(subject: String) -> String {
        if subject.utf8.allSatisfy({ (0x20...0x7E).contains($0) }) && !subject.contains("=?") { return subject }
        let scalars = Array(subject.unicodeScalars)
        let words = stride(from: 0, to: scalars.count, by: 9).map { String(String.UnicodeScalarView(scalars[$0...].prefix(9))) }
        return words.map { "=?utf-8?B?\(Base64.encoded(Array($0.utf8)))?=" }.joined(separator: "\r\n ")
    }
}
