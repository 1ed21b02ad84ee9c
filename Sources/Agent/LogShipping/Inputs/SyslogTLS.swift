import CShims
import LogModel

/// The certificate of a syslog listener (RFC 5425), and the authorities that its clients must be signed by.
final class SyslogTLS: @unchecked Sendable {
    // Sendable: libssl shares a context between threads, and it does not change after its creation.
    private let context: OpaquePointer

    /// Reads a source's `tls`. Returns nil during a conversion, which reads no files.
    static func read(_ section: Section) throws(ConfigError) -> SyslogTLS? {
        let chain = try section.file("cert_file")
        let key = try section.file("key_file")
        let authorities = section.names.contains("client_ca_file") ? try section.file("client_ca_file") : nil
        _ = section.take("client_ca_file")
        try section.finish()
        guard let chain, let key else { return nil }
        if authorities?.isEmpty == true { throw section.error("client_ca_file", "has no PEM certificate") }
        var problem = SHIM_TLS_UNUSABLE
        if let context = makeContext(chain: chain, key: key, authorities: authorities, &problem) { return SyslogTLS(context) }
        switch problem {
        case SHIM_TLS_NO_CERTIFICATE: throw section.error("cert_file", "has no PEM certificate")
        case SHIM_TLS_NO_KEY: throw section.error("key_file", "has no unencrypted PEM private key")
        case SHIM_TLS_NO_AUTHORITY: throw section.error("client_ca_file", "has no PEM certificate")
        default: throw section.error("key_file", "does not match the certificate, or one of them is too weak")
        }
    }

    private static func makeContext(chain: [UInt8], key: [UInt8], authorities: [UInt8]?, _ problem: inout shim_tls_problem)
        -> OpaquePointer?
    {
        chain.withUnsafeBytes { chain in
            key.withUnsafeBytes { key in
                (authorities ?? []).withUnsafeBytes { trusted in
                    var files = shim_tls_files()
                    (files.chain, files.chain_count) = (chain.baseAddress, chain.count)
                    (files.key, files.key_count) = (key.baseAddress, key.count)
                    (files.authorities, files.authorities_count) = (authorities == nil ? nil : trusted.baseAddress, trusted.count)
                    files.requires_client = authorities != nil
                    var expiry: Int64 = 0
                    return shim_tls_context_new(&files, &expiry, &problem)
                }
            }
        }
    }

    private init(_ context: OpaquePointer) {
        self.context = context
        // Senders never read. Closing a socket with an unread session ticket resets it, and discards their last messages.
        shim_tls_context_disable_tickets(context)
    }

    deinit { shim_tls_context_free(context) }

    /// Nil if there is no memory.
    func makeSession() -> SyslogTLSSession? { shim_tls_new(context).map(SyslogTLSSession.init) }
}
