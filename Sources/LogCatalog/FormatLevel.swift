/// The formats that nodes of a cluster may write (docs/format/journal.md, "Upgrades").
///
/// To introduce a journal, WAL or segment format, add a level and write the format only while ``CatalogState/format`` is at least that level.
/// The level rises once every node reads it, and from then on older releases cannot read the journal.
public enum FormatLevel: Int, Comparable, Sendable {
    case initial = 1
    /// Chained journal entries with required checksums, the ``Lifecycle``, segment version 5, and version 2 of the routes between nodes.
    case lifecycle = 2

    public static let current = FormatLevel.lifecycle

    public static func < (a: Self, b: Self) -> Bool { a.rawValue < b.rawValue }
}
