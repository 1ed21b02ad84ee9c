import CShims

/// Certificate and key that a server shows, and whom it asks for theirs.
public final class TLSIdentity: @unchecked Sendable {
    // Sendable: libssl shares a context between threads, and it does not change once it is made.

    enum Problem: Error {
        case noCertificate
        case noKey
        case noAuthority
        /// The key is that of another certificate, or OpenSSL takes one of them for too weak.
        case unusable
    }

    fileprivate let context: OpaquePointer
    /// Seconds since 1970 when the certificate ends.
    let notAfter: Int

    /// - Parameters:
    ///   - chain: PEM, as the other two: the server's own certificate first.
    ///   - authorities: one of them must have signed a client's certificate; nil: clients need none.
    init(chain: [UInt8], key: [UInt8], authorities: [UInt8]?, requiresClient: Bool, onlyVersion13: Bool) throws(Problem) {
        var notAfter: Int64 = 0
        var problem = SHIM_TLS_UNUSABLE
        let made = chain.withUnsafeBytes { chain in
            key.withUnsafeBytes { key in
                (authorities ?? []).withUnsafeBytes { trusted in
                    var files = shim_tls_files(
                        chain: chain.baseAddress, chain_count: chain.count, key: key.baseAddress, key_count: key.count,
                        authorities: authorities.flatMap { _ in trusted.baseAddress }, authorities_count: trusted.count,
                        requires_client: requiresClient, only_13: onlyVersion13)
                    return shim_tls_context_new(&files, &notAfter, &problem)
                }
            }
        }
        guard let made else {
            switch problem {
            case SHIM_TLS_NO_CERTIFICATE: throw .noCertificate
            case SHIM_TLS_NO_KEY: throw .noKey
            case SHIM_TLS_NO_AUTHORITY: throw .noAuthority
            default: throw .unusable
            }
        }
        context = made
        self.notAfter = Int(notAfter)
    }

    private init(_ context: OpaquePointer) { (self.context, notAfter) = (context, .max) }

    /// Returns the identity that follows from 32 secret bytes, and the SHA-256 of its public key.
    public static func derived(from seed: [UInt8]) -> (identity: TLSIdentity, pin: [UInt8])? {
        var pin = [UInt8](repeating: 0, count: 32)
        guard seed.count == 32, let context = shim_tls_context_from_seed(seed, &pin) else { return nil }
        return (TLSIdentity(context), pin)
    }

    deinit { shim_tls_context_free(context) }
}

/// One connection's TLS: sealed bytes of the socket on one side, plain ones on the other. Does no I/O.
final class TLSSession {
    enum Outcome: Equatable {
        /// So many bytes.
        case done(Int)
        /// More of the client's bytes are needed first.
        case waits
        /// The client has said goodbye.
        case ended
        case failed

        fileprivate init(_ result: Int) {
            switch result {
            case Int(SHIM_TLS_WAITS): self = .waits
            case Int(SHIM_TLS_ENDED): self = .ended
            case ..<0: self = .failed
            default: self = .done(result)
            }
        }
    }

    private let session: OpaquePointer

    /// Nil: there is no memory for it.
    init?(_ identity: TLSIdentity) {
        guard let session = shim_tls_new(identity.context) else { return nil }
        self.session = session
    }

    deinit { shim_tls_free(session) }

    /// Selects `h2` by ALPN, before the handshake; false: there is no memory for it.
    func requireHTTP2() -> Bool { shim_tls_require_http2(session) }

    /// Whether both sides have agreed on keys.
    var isAgreed: Bool { shim_tls_is_agreed(session) }
    /// Bytes that wait for the socket.
    var sealedCount: Int { shim_tls_sealed(session) }

    /// Takes what came from the socket; false: there is no memory for it.
    func feed(_ bytes: UnsafeRawBufferPointer) -> Bool { shim_tls_feed(session, bytes.baseAddress, bytes.count) }
    /// What the client said. The handshake takes place here, too.
    func read(into buffer: UnsafeMutableRawBufferPointer) -> Outcome {
        buffer.baseAddress.map { Outcome(shim_tls_read(session, $0, buffer.count)) } ?? .waits
    }
    /// Seals all or nothing.
    func write(_ bytes: UnsafeRawBufferPointer) -> Outcome {
        guard let start = bytes.baseAddress, !bytes.isEmpty else { return .done(0) }
        return Outcome(shim_tls_write(session, start, bytes.count))
    }
    /// Seals a goodbye.
    func end() { shim_tls_end(session) }
    func take(into buffer: UnsafeMutableRawBufferPointer) -> Int {
        buffer.baseAddress.map { shim_tls_take(session, $0, buffer.count) } ?? 0
    }
}
