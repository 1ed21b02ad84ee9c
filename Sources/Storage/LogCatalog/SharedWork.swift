/// Who does what any server over a catalog could do: merging a day, erasing lines, evaluating a group of rules.
///
/// Nothing is agreed upon: each piece is for the living server with the greatest hash of both. When two disagree on who lives, the second change does
/// not fit, and was made in vain.
public struct SharedWork: Equatable, Sendable {
    public var node: UInt64
    /// The nodes that take work, which need not include this one. None: this server is alone.
    public var living: [UInt64]

    public init(node: UInt64 = 0, living: [UInt64] = []) {
        self.node = node
        self.living = living
    }

    /// Whether this node leaves all work to healthier ones.
    public var hasHandedOver: Bool { !living.isEmpty && !living.contains(node) }

    public func isOurs(_ piece: String) -> Bool {
        if living.isEmpty { return true }
        if hasHandedOver { return false }
        let ours = Self.weight(piece, node)
        return living.allSatisfy { $0 == node || Self.weight(piece, $0) < ours }
    }

    /// The nodes in the order in which they are responsible for a piece.
    public static func ranking(_ nodes: [UInt64], for piece: String) -> [UInt64] {
        nodes.map { (weight(piece, $0), $0) }.sorted(by: >).map(\.1)
    }

    /// The same in every process: FNV-1a, then the bits are spread.
    private static func weight(_ piece: String, _ node: UInt64) -> UInt64 {
        var hash: UInt64 = 0xCBF2_9CE4_8422_2325
        func mix(_ byte: UInt8) { hash = (hash ^ UInt64(byte)) &* 0x100_0000_01B3 }
        for byte in piece.utf8 { mix(byte) }
        for shift in stride(from: 0, to: 64, by: 8) { mix(UInt8(truncatingIfNeeded: node >> UInt64(shift))) }
        hash = (hash ^ hash >> 33) &* 0xFF51_AFD7_ED55_8CCD
        return hash ^ hash >> 33
    }
}
