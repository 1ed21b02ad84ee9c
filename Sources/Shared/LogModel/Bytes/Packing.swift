import CShims

/// How a file is packed: its first bytes say it, a suffix does not.
public enum Packing: String, CaseIterable, Sendable {
    case gzip
    case zstd
    case xz
    case bzip2

    /// Nil: it is not packed.
    public init?(_ head: some Collection<UInt8>) {
        guard let first = head.first, let packing = Self.first[first] else { return nil }
        guard packing.marks.contains(where: { head.starts(with: $0) }) else { return nil }
        self = packing
    }

    /// Whether so few bytes may still become the beginning of a packed file.
    public static func mayBegin(_ head: [UInt8]) -> Bool {
        guard let first = head.first else { return true }
        return Self.first[first]?.marks.contains { $0.count > head.count && $0.starts(with: head) } ?? false
    }

    private static let first: [UInt8: Packing] = [0x1F: .gzip, 0x28: .zstd, 0xFD: .xz, UInt8(ascii: "B"): .bzip2]

    private var marks: [[UInt8]] {
        switch self {
        case .gzip: [[0x1F, 0x8B]]
        case .zstd: [[0x28, 0xB5, 0x2F, 0xFD]]
        case .xz: [[0xFD, 0x37, 0x7A, 0x58, 0x5A, 0x00]]
        case .bzip2: Self.bzip2Marks
        }
    }

    /// `BZh`, the level, and what begins a block or ends an empty file: a text may begin with the first four.
    private static let bzip2Marks: [[UInt8]] = (UInt8(ascii: "1")...UInt8(ascii: "9")).flatMap { level in
        [[0x31, 0x41, 0x59, 0x26, 0x53, 0x59], [0x17, 0x72, 0x45, 0x38, 0x50, 0x90]].map { Array("BZh".utf8) + [level] + $0 }
    }

    var shim: shim_packing {
        switch self {
        case .gzip: SHIM_GZIP
        case .zstd: SHIM_ZSTD
        case .xz: SHIM_XZ
        case .bzip2: SHIM_BZIP2
        }
    }
}
