import LokiAPI

/// Reads the body of a unary gRPC request as it arrives: a flag for compression, a length of four bytes, and exactly one message.
public struct GRPCFraming {
    public struct Prefix: Equatable, Sendable {
        public var isCompressed: Bool
        public var length: Int
    }

    public static let prefixBytes = 5

    /// Nil until all its bytes have arrived.
    public private(set) var prefix: Prefix?
    private var prefixSoFar: [UInt8] = []
    private var messageBytes = 0

    public init() {}

    /// Returns the part of `bytes` that belongs to the message.
    public mutating func take(_ bytes: UnsafeRawBufferPointer) throws(APIError) -> UnsafeRawBufferPointer {
        var rest = bytes
        if prefix == nil {
            let count = min(bytes.count, Self.prefixBytes - prefixSoFar.count)
            prefixSoFar += bytes[..<count]
            rest = UnsafeRawBufferPointer(rebasing: bytes[count...])
            if prefixSoFar.count == Self.prefixBytes { prefix = try Self.prefix(prefixSoFar) }
        }
        guard rest.count <= (prefix?.length ?? 0) - messageBytes else {
            throw APIError(400, "invalid gRPC request: expected exactly one message")
        }
        messageBytes += rest.count
        return rest
    }

    /// Call it at the end of the body.
    public func finish() throws(APIError) {
        guard let prefix else { throw APIError(400, "invalid gRPC request: it has no message") }
        guard messageBytes == prefix.length else {
            throw APIError(400, "invalid gRPC request: the message ends after \(messageBytes) of \(prefix.length) bytes")
        }
    }

    private static func prefix(_ bytes: [UInt8]) throws(APIError) -> Prefix {
        guard bytes[0] <= 1 else { throw APIError(400, "invalid gRPC compression flag `\(bytes[0])`: expected 0 or 1") }
        return Prefix(isCompressed: bytes[0] == 1, length: bytes.dropFirst().reduce(0) { $0 << 8 | Int($1) })
    }

    /// Returns a message with its prefix, uncompressed.
    public static func framed(_ message: [UInt8]) -> [UInt8] {
        let length = UInt32(clamping: message.count).bigEndian
        return [0] + withUnsafeBytes(of: length, Array.init) + message
    }
}
