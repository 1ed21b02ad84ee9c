import CShims

/// A cryptographic hash function, computed by libcrypto.
public enum CryptoHash: String, Sendable {
    case md5 = "MD5"
    case sha1 = "SHA1"
    case sha256 = "SHA256"
    case sha512 = "SHA512"
    /// SHA3-256.
    case sha3 = "SHA3-256"

    private static let digestBytesMax = 64
    private static let sha256Bytes = 32

    public func digest(_ bytes: [UInt8]) -> [UInt8] {
        var digest = [UInt8](repeating: 0, count: Self.digestBytesMax)
        let count = shim_digest(rawValue, bytes, bytes.count, &digest)
        precondition(count > 0, "libcrypto does not provide \(rawValue)")
        digest.removeLast(digest.count - count)
        return digest
    }

    /// Returns the digest as lowercase hexadecimal digits.
    public func hexDigest(_ bytes: [UInt8]) -> String { Hex.text(digest(bytes)) }

    /// HMAC (RFC 2104) over SHA-256.
    public static func hmacSHA256(_ bytes: [UInt8], key: [UInt8]) -> [UInt8] {
        var digest = [UInt8](repeating: 0, count: sha256Bytes)
        let isDone = shim_hmac_sha256(key, key.count, bytes, bytes.count, &digest)
        precondition(isDone, "libcrypto does not provide HMAC")
        return digest
    }
}
