/// Thrown by every decoder of stored or received bytes: what is wrong, and where.
public struct FormatError: Error, Equatable, Sendable, CustomStringConvertible {
    public enum Problem: Equatable, Sendable {
        case truncated(needed: Int, left: Int)
        case badChecksum(stored: UInt32, computed: UInt32)
        case overlongVarint
        case badMagic
        case unknownVersion(Int)
        case invalid(String)
        /// The bytes could not be had when they were needed: nothing is known to be wrong with them.
        case unread(String)
    }

    public var problem: Problem
    /// Where reading stopped, in bytes from the start of what was read.
    public var offset: Int

    public init(_ problem: Problem, at offset: Int) {
        self.problem = problem
        self.offset = offset
    }

    public var description: String {
        let what =
            switch problem {
            case .truncated(let needed, let left): "truncated: needs \(needed) bytes, \(left) are left"
            case .badChecksum(let stored, let computed):
                "checksum mismatch: stored \(String(stored, radix: 16)), computed \(String(computed, radix: 16))"
            case .overlongVarint: "a varint exceeds ten bytes"
            case .badMagic: "invalid magic number: the file is corrupt, or not a Sigyn file"
            case .unknownVersion(let version): "unsupported format version \(version)"
            case .invalid(let reason), .unread(let reason): reason
            }
        return "byte \(offset): \(what)"
    }
}
