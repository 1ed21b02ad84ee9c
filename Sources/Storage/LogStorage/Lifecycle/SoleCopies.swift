import LogCatalog
import LogModel
import LogSegments
import ObjectStores

/// Finds the retired segments that may be the only copy of their entries, because the result of their merge or rewrite is missing, as
/// after a rollback of the bucket. All calls block.
final class SoleCopies {
    private let set: SegmentSet
    private let objects: any ObjectStore
    private var isPresent: [UInt64: Bool] = [:]

    init(in set: SegmentSet, objects: any ObjectStore) { (self.set, self.objects) = (set, objects) }

    /// Returns the missing segment that may have replaced a retired one; nil if there is none, or a present one has replaced it.
    func missingSuccessor(of retirement: Retirement) throws -> SegmentRecord? {
        guard let extent = retirement.extent else { return nil }
        let successors = set.index.segments(overlapping: extent).filter { $0.mayReplace(retirement) }
        guard let missing = try successors.first(where: { try !contains($0.objectID) }) else { return nil }
        let present = try successors.filter { try contains($0.objectID) }
        let isReplaced = try StoredObject.read(Set(present.map(\.objectID)), from: objects).flatMap(\.segments).contains { stored in
            stored.ancestors.contains(retirement.segment) && present.contains { $0.id == stored.record.id }
        }
        return isReplaced ? nil : missing
    }

    private func contains(_ object: UInt64) throws -> Bool {
        let result = try isPresent[object] ?? objects.contains(SegmentRecord.objectName(object))
        isPresent[object] = result
        return result
    }
}

extension Retirement {
    /// The maximum time between a server's last read of the catalog and the start of a deletion.
    public static let recheckSeconds: Int64 = 1
}

extension CatalogChange {
    /// Takes back the retirement of those segments that are intact. None holds lines of a processed delete request, which waits for the
    /// deletion of retired segments; unprocessed requests need ``restartErasures(of:)``.
    ///
    /// - Returns: the reinstated segments.
    public mutating func reinstate(
        _ retired: [Retirement], from objects: any ObjectStore, where isWanted: (SegmentRecord) -> Bool = { _ in true }
    )
        throws(StorageError) -> [SegmentRecord]
    {
        let ids = Set(retired.map(\.segment)).subtracting(lifecycle.deletedSegments)
        var reinstated: [SegmentRecord] = []
        for record in try StoredObject.read(Set(retired.map(\.object)), from: objects).flatMap(\.segments).map(\.record) {
            guard ids.contains(record.id), isWanted(record), try DeepCheck(objects: objects).isIntact([record]) else { continue }
            reinstated.append(record)
        }
        adding += reinstated
        lifecycle.deletedSegments += reinstated.map(\.id)
        return reinstated
    }
}
