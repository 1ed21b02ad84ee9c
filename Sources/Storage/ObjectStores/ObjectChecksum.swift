import LogModel

/// The size and CRC-32C of a whole object.
public struct ObjectChecksum: Equatable, Sendable {
    public var size: Int
    public var crc: UInt32

    public init(size: Int, crc: UInt32) { (self.size, self.crc) = (size, crc) }

    public mutating func add(_ bytes: [UInt8]) {
        size += bytes.count
        // The buffer of an empty array may have no address.
        if bytes.isEmpty { return }
        crc = bytes.withUnsafeBytes { [crc] in CRC32C.checksum($0, seed: crc) }
    }
}

extension ObjectStore {
    /// Reads an object that was just written, bypassing every cache, and throws unless it has the expected bytes.
    public func verify(_ name: String, matches expected: ObjectChecksum) throws(ObjectStoreError) {
        let chunkBytes = 4 << 20
        var stored = ObjectChecksum(size: 0, crc: 0)
        do throws(ObjectStoreError) {
            let reader = try open(name, size: expected.size)
            reader.invalidate()
            let size = try reader.size()
            while stored.size < size { stored.add(try reader.readUncached(stored.size..<min(size, stored.size + chunkBytes))) }
        } catch { throw ObjectStoreError(.unavailable, "cannot verify \(name) after writing it: \(error)") }
        guard stored == expected else {
            throw ObjectStoreError(.unavailable, "\(name) is corrupt right after it was written (checksum mismatch): check the storage")
        }
    }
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
        var checksum = ObjectChecksum(size: 0, crc: 0)
        for start in stride(from: 0, to: size, by: chunkBytes) {
            let chunk = try read(start..<min(size, start + chunkBytes))
            checksum.add(chunk)
            try body(chunk)
        }
        return checksum
    }
}
