import LogModel

/// Which rows of a block have which template, a bit each: most queries ask for it, so it is kept beside the block's frames.
struct TemplateRows {
    /// Of more, the bits take more room than a column does.
    static let templatesMax = 64

    /// For each template how many rows it has, then their bits.
    private let bytes: SharedBytes
    private let count: Int

    private var stride: Int { 1 + (count + 63) / 64 }
    private var words: Stored<UInt64> { Stored(UnsafeRawPointer(bytes.base).assumingMemoryBound(to: UInt64.self), count: bytes.count / 8) }

    /// Nil: nothing of the block is kept.
    ///
    /// - Precondition: codes are below `templates`.
    init?(_ codes: [UInt16], templates: Int, _ frames: ColumnFrames) {
        guard templates <= Self.templatesMax, let bytes = frames.keptBeside({ Self.make(codes, templates: templates) }) else { return nil }
        (self.bytes, count) = (bytes, codes.count)
    }

    /// Without the cache.
    init(_ codes: [UInt16], templates: Int) {
        (bytes, count) = (Self.make(codes, templates: templates), codes.count)
    }

    private static func make(_ codes: [UInt16], templates: Int) -> SharedBytes {
        let stride = 1 + (codes.count + 63) / 64
        return SharedBytes(templates * stride * 8) { out in
            let words = out.initializeMemory(as: UInt64.self, repeating: 0)
            for (row, code) in codes.enumerated() {
                words[Int(code) * stride] &+= 1
                words[Int(code) * stride + 1 + row >> 6] |= 1 << UInt64(row & 63)
            }
        }
    }

    func count(of template: Int) -> Int { withExtendedLifetime(bytes) { Int(words[template * stride]) } }

    func rows(of isIn: [Bool]) -> RowBits {
        var rows = RowBits(none: count)
        withExtendedLifetime(bytes) {
            for template in isIn.indices where isIn[template] { rows.formUnion(words[(template * stride + 1)..<(template + 1) * stride]) }
        }
        return rows
    }
}
