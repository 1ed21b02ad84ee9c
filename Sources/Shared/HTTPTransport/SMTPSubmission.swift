import CShims
import LogModel

/// One e-mail on its way to an SMTP server. Either all recipients get it, or none does.
public struct SMTPSubmission: Sendable {
    public struct Failure: Error, Sendable {
        /// The server's reply code; 0 if it has not objected.
        public var code = 0
        /// The server has accepted the sender and the recipients, and has permanently rejected the message.
        public var isAboutContent = false
        public var reason: String
    }

    /// `smtp://host:port`, or `smtps://host:port` for implicit TLS.
    public var url: String
    public var sender: String
    public var recipients: [String]
    /// Headers and body, with CRLF line endings.
    public var message: [UInt8]
    public var login: (user: String, password: Secret)?
    /// Whether `smtp://` needs STARTTLS. Otherwise it does not use TLS.
    public var requiresTLS = true

    public init(url: String, sender: String, recipients: [String], message: [UInt8]) {
        (self.url, self.sender, self.recipients, self.message) = (url, sender, recipients, message)
    }

    /// The server's replies, as libcurl reports them line by line.
    private final class Replies {
        var hasAskedForData = false
        var objection: Failure?

        func add(_ line: UnsafeRawBufferPointer) {
            let words = String(decoding: line.prefix(300), as: UTF8.self).split(whereSeparator: \.isWhitespace)
            guard let code = words.first.flatMap({ Int($0.prefix(3)) }) else { return }
            hasAskedForData = hasAskedForData || code == 354
            guard code >= 400, objection == nil else { return }
            objection = Failure(code: code, isAboutContent: hasAskedForData && code >= 500, reason: "SMTP " + words.joined(separator: " "))
        }
    }

    /// Opens a connection, and blocks until the server has accepted the message.
    public func send(tls: TLSOptions, timeoutSeconds: Double) throws(Failure) {
        var envelope = ["from:" + sender] + recipients.map { "to:" + $0 }
        if let login { envelope += ["user:" + login.user, "password:" + login.password.revealed] }
        if requiresTLS { envelope.append("tls:") }
        guard (envelope + [url]).allSatisfy({ $0.utf8.allSatisfy { $0 >= 0x20 } }) else {
            throw Failure(reason: "the URL, an address or the login contains control characters")
        }
        guard let handle = shim_exchange_new() else { throw Failure(reason: "cannot initialize libcurl") }
        defer { shim_exchange_free(handle) }
        let texts = CTexts(["MAIL", url, tls.caFile, tls.certificateFile, tls.keyFile] + envelope)
        let replies = Replies()
        var status = 0
        var error = [CChar](repeating: 0, count: Int(SHIM_EXCHANGE_ERROR_MAX))
        let code = withExtendedLifetime((texts, replies)) {
            message.withUnsafeBytes { body in
                texts.list(from: 5).withUnsafeBufferPointer { envelope in
                    var call = shim_exchange_request(
                        method: texts[0]!, url: texts[1]!, headers: envelope.baseAddress, body: body.baseAddress, body_count: body.count,
                        timeout_ms: max(1, Int(timeoutSeconds * 1000)), connect_timeout_ms: max(1, Int(timeoutSeconds * 1000)),
                        stall_seconds: 0, ca_file: texts[2], cert_file: texts[3], key_file: texts[4], proxy: nil, unix_socket: nil,
                        pinned_key: nil, skip_verify: tls.skipsVerification, no_proxy: true,
                        on_header: { context, line, count in
                            guard let context else { return false }
                            Unmanaged<Replies>.fromOpaque(context).takeUnretainedValue().add(
                                UnsafeRawBufferPointer(start: line, count: count))
                            return true
                        }, on_body: { _, _, _ in true }, on_progress: { _ in true }, context: Unmanaged.passUnretained(replies).toOpaque())
                    return shim_exchange_perform(handle, &call, &status, &error)
                }
            }
        }
        if code == 0 { return }
        let reason = String(decoding: error.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self)
        let hint = reason.contains("wrong version number") ? " (if the server uses STARTTLS, use smtp://)" : ""
        throw replies.objection ?? Failure(reason: Secret.redactingURLs(in: reason) + hint)
    }
}
