import LogModel

#if canImport(Glibc)
    import Glibc
#else
    import Darwin
#endif

/// What is shown of the address of a client.
public enum AddressMask: Equatable, Sendable {
    case keep
    /// The last byte of an IPv4 address and the last 10 bytes of an IPv6 address become 0.
    case truncate
    /// 16 hexadecimal digits of an HMAC-SHA256: equal addresses stay equal, and nobody without the key can tell which they are.
    case hash(key: String)

    /// Appends what is shown of an address, or of a list apart by commas; what is no address is left as it is.
    func append(_ text: UnsafeRawBufferPointer, to out: inout [UInt8]) {
        if self == .keep { return out.append(contentsOf: text) }
        var start = 0
        while start <= text.count {
            let end = text[start...].firstIndex { $0 == UInt8(ascii: ",") || $0 == 0x20 } ?? text.count
            one(UnsafeRawBufferPointer(rebasing: text[start..<end]), &out)
            if end < text.count { out.append(text[end]) }
            start = end + 1
        }
    }

    /// Masks every address in a text that nobody could read: which of them is the client's is not known.
    func masked(_ text: [UInt8]) -> [UInt8] {
        if self == .keep { return text }
        func isPart(_ byte: UInt8) -> Bool {
            Bytes.isDigit(byte) || (byte | 0x20) >= 0x61 && (byte | 0x20) <= 0x7A || byte == UInt8(ascii: ":")
                || byte == UInt8(ascii: ".")
        }
        var out: [UInt8] = []
        out.reserveCapacity(text.count)
        var at = 0
        while at < text.count {
            guard isPart(text[at]) else {
                // `%20192.0.2.1`: two digits belong to the escape.
                let count = text[at] == UInt8(ascii: "%") ? min(3, text.count - at) : 1
                out += text[at..<at + count]
                at += count
                continue
            }
            let end = text[at...].firstIndex { !isPart($0) } ?? text.count
            text[at..<end].withUnsafeBytes { word($0, &out) }
            at = end
        }
        return out
    }

    /// An address, perhaps with a port behind it or a full stop.
    private func word(_ text: UnsafeRawBufferPointer, _ out: inout [UInt8]) {
        let dots = text.reversed().prefix { $0 == UInt8(ascii: ".") || $0 == UInt8(ascii: ":") }.count
        let bare = UnsafeRawBufferPointer(rebasing: text.dropLast(text.count - dots < 3 ? 0 : dots))
        let port = bare.lastIndex(of: UInt8(ascii: ":")) ?? bare.count
        for end in [bare.count, port] where isAddress(bare[..<end]) {
            one(UnsafeRawBufferPointer(rebasing: bare[..<end]), &out)
            return out.append(contentsOf: text[end...])
        }
        out.append(contentsOf: text)
    }

    private func isAddress(_ text: Slice<UnsafeRawBufferPointer>) -> Bool {
        guard (3...45).contains(text.count) else { return false }
        var binary = [UInt8](repeating: 0, count: 16)
        let name = String(decoding: text, as: UTF8.self)
        return inet_pton(name.contains(":") ? AF_INET6 : AF_INET, name, &binary) == 1
    }

    private func one(_ text: UnsafeRawBufferPointer, _ out: inout [UInt8]) {
        let bare = text.first == UInt8(ascii: "[") ? text.dropFirst().prefix { $0 != UInt8(ascii: "]") } : text[...]
        var binary = [UInt8](repeating: 0, count: 16)
        let name = String(decoding: bare, as: UTF8.self)
        let family = name.contains(":") ? AF_INET6 : AF_INET
        guard inet_pton(family, name, &binary) == 1 else { return out.append(contentsOf: text) }
        switch self {
        case .keep: out.append(contentsOf: text)
        case .truncate:
            for index in (family == AF_INET6 ? 6 : 3)..<16 { binary[index] = 0 }
            var shown = [CChar](repeating: 0, count: 64)
            inet_ntop(family, binary, &shown, 64)
            out.append(contentsOf: shown.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) })
        case .hash(let key):
            let address = Array(binary.prefix(family == AF_INET6 ? 16 : 4))
            let digest = CryptoHash.hmacSHA256(address, key: Array(key.utf8))
            out += Hex.text(Array(digest[..<8])).utf8
        }
    }
}
