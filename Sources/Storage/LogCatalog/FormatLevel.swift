/// The formats that nodes of a cluster may write (docs/format/journal.md, "Upgrades").
///
/// To introduce a journal, WAL or segment format, add a level and write the format only while ``CatalogState/format`` is at least that level.
/// The level rises once every node reads it, and from then on older releases cannot read the journal.
public enum FormatLevel: Int, Comparable, Sendable {
    case initial = 1
    /// Chained journal entries with required checksums, the ``Lifecycle``, segment version 5, and version 2 of the routes between nodes.
    case lifecycle = 2
    /// Segment version 6.
    case segmentSummaries = 3
    /// ``CatalogRecord`` and ``NodeAbilities``, and segment version 7.
    case records = 4
    /// Segment version 8.
    case shapes = 5

    public static let current = FormatLevel.shapes
    /// The level of the previous release. A lower one is only read, and is raised while all nodes
    /// are stopped.
    public static let oldestWritten = FormatLevel.shapes

    public static func < (a: Self, b: Self) -> Bool { a.rawValue < b.rawValue }
}
