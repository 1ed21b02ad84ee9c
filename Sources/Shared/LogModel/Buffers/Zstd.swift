import CShims

/// zstd with a context that is made once: a fresh one costs more than a small block.
public final class Zstd {
    private let compressor: OpaquePointer
    private let decompressor: OpaquePointer
    /// Of fewer bytes the frequencies take more than they save.
    private static let partBytesMin = 512

    public init() {
        compressor = ZSTD_createCCtx()!
        decompressor = ZSTD_createDCtx()!
    }

    deinit {
        ZSTD_freeCCtx(compressor)
        ZSTD_freeDCtx(decompressor)
    }

    public func compress(_ bytes: [UInt8], level: Int32) -> [UInt8] {
        let bound = ZSTD_compressBound(bytes.count)
        return [UInt8](unsafeUninitializedCapacity: bound) { buffer, count in
            count = bytes.withUnsafeBytes { ZSTD_compressCCtx(compressor, buffer.baseAddress, bound, $0.baseAddress, $0.count, level) }
            precondition(ZSTD_isError(count) == 0, "zstd refused \(bytes.count) bytes into a buffer of its own bound \(bound)")
        }
    }

    /// … in parts of so many bytes, each of which is packed by what is frequent in it: for bytes whose kind changes there.
    public func compress(_ bytes: [UInt8], level: Int32, partBytes: Int) -> [UInt8] {
        if partBytes >= bytes.count || partBytes < Self.partBytesMin { return compress(bytes, level: level) }
        // Each part ends a block of its own.
        let bound = ZSTD_compressBound(bytes.count) + 16 * (bytes.count / partBytes + 1)
        return [UInt8](unsafeUninitializedCapacity: bound) { buffer, count in
            ZSTD_CCtx_reset(compressor, ZSTD_reset_session_and_parameters)
            ZSTD_CCtx_setParameter(compressor, ZSTD_c_compressionLevel, level)
            ZSTD_CCtx_setPledgedSrcSize(compressor, UInt64(bytes.count))
            var out = ZSTD_outBuffer(dst: buffer.baseAddress, size: bound, pos: 0)
            bytes.withUnsafeBytes { bytes in
                var start = 0
                while start < bytes.count {
                    let end = min(start + partBytes, bytes.count)
                    var part = ZSTD_inBuffer(src: bytes.baseAddress! + start, size: end - start, pos: 0)
                    let left = ZSTD_compressStream2(compressor, &out, &part, end == bytes.count ? ZSTD_e_end : ZSTD_e_flush)
                    precondition(left == 0, "zstd refused \(bytes.count) bytes into a buffer of its own bound \(bound)")
                    start = end
                }
            }
            count = out.pos
        }
    }

    /// Exactly `out.count` bytes, or an error at `offset`.
    public func decompress(_ bytes: UnsafeRawBufferPointer, into out: UnsafeMutableRawBufferPointer, offset: Int) throws(FormatError) {
        let count = ZSTD_decompressDCtx(decompressor, out.baseAddress, out.count, bytes.baseAddress, bytes.count)
        if ZSTD_isError(count) != 0 { throw FormatError(.invalid("zstd: " + String(cString: ZSTD_getErrorName(count))), at: offset) }
        guard count == out.count else { throw FormatError(.truncated(needed: out.count, left: count), at: offset) }
    }
}
