import CShims
import LogModel

/// The snappy block format (not the framed one), as protobuf pushes use it.
package enum Snappy {
    /// - Throws: 400 `snappy: corrupt input`; 413 when the length that the block names is above `limit`.
    package static func decode(_ block: UnsafeRawBufferPointer, limit: Int, memory: Reservation? = nil) throws(APIError) -> [UInt8] {
        let size = block.count
        let corrupt = APIError(400, "snappy: corrupt input")
        guard let block = SnappyBlock(block) else { throw corrupt }
        if block.length > limit { throw PushRequest.tooLarge(block.length, limit) }
        // A length that the block cannot produce is corrupt input, not a lack of memory.
        try memory?.reserve(push: min(block.length, size * 64))
        guard let bytes = block.unpacked() else { throw corrupt }
        return bytes
    }

    /// A block of `bytes`, for clients and tests.
    package static func encode(_ bytes: [UInt8]) -> [UInt8] {
        let room = snappy_max_compressed_length(bytes.count)
        return [UInt8](unsafeUninitializedCapacity: room) { buffer, count in
            var written = room
            bytes.withUnsafeBytes { input in
                var none: CChar = 0
                let input = input.assumingMemoryBound(to: CChar.self)
                withUnsafeMutablePointer(to: &none) { none in
                    buffer.withMemoryRebound(to: CChar.self) { out in
                        _ = snappy_compress(input.baseAddress ?? UnsafePointer(none), input.count, out.baseAddress ?? none, &written)
                    }
                }
            }
            count = written
        }
    }
}
