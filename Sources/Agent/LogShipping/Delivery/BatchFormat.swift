import Delivery
import LogModel

/// The files of a target's disk buffer, one batch each (docs/format/logship.md).
struct BatchFormat: QueueFormat {
    let suffix = ".batch"

    func encode(_ batches: [Batch]) -> (magic: String, payload: [UInt8]) {
        precondition(batches.count == 1)
        let (batch, tenant) = (batches[0], batches[0].tenant.utf8.prefix(Int(UInt16.max)))
        var payload: [UInt8] = []
        payload.append(uint64: UInt64(batch.entries))
        payload.append(uint64: UInt64(batch.lineBytes))
        if !tenant.isEmpty { payload += [UInt8(tenant.count & 0xFF), UInt8(tenant.count >> 8)] + tenant }
        return (tenant.isEmpty ? "LSB1" : "LSB2", payload + batch.body)
    }

    func decode(magic: String, _ reader: inout ByteReader) throws(FormatError) -> [Batch] {
        guard magic == "LSB1" || magic == "LSB2" else { throw FormatError(.badMagic, at: 0) }
        var batch = Batch(
            body: [], entries: Int(truncatingIfNeeded: try reader.uint64()), lineBytes: Int(truncatingIfNeeded: try reader.uint64()))
        if magic == "LSB2" {
            let count = Int(try reader.uint8()) + Int(try reader.uint8()) << 8
            batch.tenant = String(decoding: try reader.bytes(count: count), as: UTF8.self)
        }
        batch.body = Array(try reader.bytes(count: reader.left))
        return [batch]
    }
}

extension Batch: QueuedMessage {
    public var byteCount: Int { body.count }

    public mutating func restore(lane: String) { self.lane = lane }
}
