import LogModel

/// The key of a websocket handshake, and the answer that proves that a server has read it (RFC 6455 §4.2.2).
public enum WebSocketKey {
    /// `dGhlIHNhbXBsZSBub25jZQ==` → `s3pPLMBiTxaQ9kYGzzhZRbK+xOo=`
    public static func accept(_ key: String) -> String {
        Base64.encoded(CryptoHash.sha1.digest(Array((key + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11").utf8)))
    }

    /// 16 bytes in base64, which is what the key of a request has to be.
    public static func isValid(_ key: String) -> Bool {
        let bytes = Array(key.utf8)
        guard bytes.count == 24, bytes.suffix(2) == [UInt8(ascii: "="), UInt8(ascii: "=")] else { return false }
        return bytes.dropLast(2).allSatisfy { byte in
            switch byte {
            case UInt8(ascii: "A")...UInt8(ascii: "Z"), UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "0")...UInt8(ascii: "9"),
                UInt8(ascii: "+"), UInt8(ascii: "/"):
                true
            default: false
            }
        }
    }

    public static func random(using random: inout some RandomNumberGenerator) -> String {
        Base64.encoded((0..<16).map { _ in UInt8.random(in: 0...255, using: &random) })
    }
}
