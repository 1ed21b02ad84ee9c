import LogSegments

/// The objects that name the nodes with a WAL on their own disk. They are outside `catalog/`, so that a rebuild finds the nodes that a
/// catalog has lost (docs/format/journal.md, "Nodes with a local WAL").
public struct DiskWALMarkers: Sendable {
    public static let prefix = IDReservation.prefix + "disk_"
    private static let endSuffix = "_ended"
    /// So many ends are kept, for an old catalog that still lists their nodes.
    private static let endsKept = 200

    private var begun = Set<UInt64>()
    /// The nodes that have stopped cleanly, were continued by a later run, or were forgotten.
    public private(set) var ended = Set<UInt64>()

    public init(among names: some Sequence<String>) {
        for name in names {
            guard
                let node = UInt32(name.dropFirst(Self.prefix.count).prefix(while: \.isNumber)).map(
                    UInt64.init)
            else { continue }
            if name == Self.name(of: node) { begun.insert(node) }
            if name == Self.endName(of: node) { ended.insert(node) }
        }
    }

    public static func name(of node: UInt64) -> String { "\(prefix)\(node)" }
    public static func endName(of node: UInt64) -> String { name(of: node) + endSuffix }

    /// The nodes whose disks may have the only copy of acknowledged lines, ascending.
    public var open: [UInt64] { begun.subtracting(ended).sorted() }
    public var nodes: Set<UInt64> { begun.union(ended) }

    /// The objects that can be deleted, in this order: a node's marker must not outlast its end.
    var obsoleteNames: [String] {
        ended.sorted().dropLast(Self.endsKept).flatMap {
            [Self.name(of: $0), Self.endName(of: $0)]
        }
    }
}
