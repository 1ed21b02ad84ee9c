import LineReading
import LogModel

/// Walks the encoded metadata of a row without allocating.
enum MetadataPairs {
    /// - Precondition: a decoder of pushes has written the bytes.
    @inline(__always)
    static func forEach(
        in encoded: UnsafeRawBufferPointer, _ body: (_ name: LineText, _ value: LineText) -> Void
    ) {
        var reader = ByteReader(encoded)
        do throws(FormatError) {
            while !reader.atEnd {
                let name = try reader.bytes(count: reader.varintCount())
                let value = try reader.bytes(count: reader.varintCount())
                body(name[...], value[...])
            }
        } catch { preconditionFailure("a decoder wrote invalid metadata: \(error)") }
    }
}
