import LogModel

/// The size and CRC-32C of a whole object.
public struct ObjectChecksum: Equatable, Sendable {
    public var size: Int
    public var crc: UInt32

    public init(size: Int, crc: UInt32) { (self.size, self.crc) = (size, crc) }
}

extension ObjectReader {
    /// Reads the whole object in bounded memory.
    public func checksum() throws(ObjectStoreError) -> ObjectChecksum { try forEachChunk { _ in } }

    /// Writes the whole object to `writer` and finishes it, or abandons it after an error.
    @discardableResult
    public func copy(to writer: any ObjectWriter) throws(ObjectStoreError) -> ObjectChecksum {
        do throws(ObjectStoreError) {
            let checksum = try forEachChunk(writer.append)
            try writer.finish()
            return checksum
        } catch {
            writer.abandon()
            throw error
        }
    }

    private func forEachChunk(_ body: ([UInt8]) throws(ObjectStoreError) -> Void) throws(ObjectStoreError) -> ObjectChecksum {
        let (size, chunkBytes) = (try size(), 8 << 20)
        var crc: UInt32 = 0
        for start in stride(from: 0, to: size, by: chunkBytes) {
            let chunk = try read(start..<min(size, start + chunkBytes))
            crc = chunk.withUnsafeBytes { CRC32C.checksum($0, seed: crc) }
            try body(chunk)
        }
        return ObjectChecksum(size: size, crc: crc)
    }
}
