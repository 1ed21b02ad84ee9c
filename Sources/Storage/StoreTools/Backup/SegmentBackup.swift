import LogCatalog
import LogColumns
import LogModel
import LogSegments
import ObjectStores

/// Brings one segment object into a backup repository and verifies the copy. An intact copy that a backup needs is never replaced.
struct SegmentBackup: Sendable {
    struct Result {
        enum Action {
            case kept
            case linked
            case copied
            /// The copy was corrupt and has been replaced.
            case repaired
            /// The store's object is corrupt or missing, and the copy is intact.
            case keptForDamagedSource
        }

        var action: Action
        var checksum: ObjectChecksum
    }

    let source: any ObjectStore
    let sourceDirectory: String?
    let repository: BackupRepository
    /// The objects in the repository.
    let present: Set<String>
    /// By object, the segments that earlier backups need, and its checksum in their manifests.
    let needed: [String: [SegmentRecord]]
    let checksums: [String: ObjectChecksum]
    /// Trusts a copy that has the recorded size.
    let isQuick: Bool

    /// - Parameter records: the live segments of one object.
    /// - Returns: nil if neither the store nor the repository has it intact.
    func run(_ records: [SegmentRecord]) throws -> Result? {
        let name = records[0].objectName
        guard present.contains(name) else { return try copy(records, name) }
        let conflict = StorageError(.cannotOpen, "an earlier backup needs a different \(name): back up this store to a new location")
        if needed[name]?.describesSameEntries(asEachOf: records) == false { throw conflict }
        let checksum = try verifiedCopy(records, name)
        // The footer has the checksum of the index, and that has those of all blocks.
        if let checksum, try footer(name, in: source) == footer(name, in: repository.store) {
            return Result(action: .kept, checksum: checksum)
        }
        guard try DeepCheck(objects: source).isIntact(records) else {
            return checksum.map { Result(action: .keptForDamagedSource, checksum: $0) }
        }
        if checksum != nil && needed[name] != nil { throw conflict }
        try repository.store.delete(name)
        return try copy(records, name).map { needed[name] == nil ? $0 : Result(action: .repaired, checksum: $0.checksum) }
    }

    private func verifiedCopy(_ records: [SegmentRecord], _ name: String) throws -> ObjectChecksum? {
        let reader = try repository.store.open(name)
        guard let known = checksums[name] else {
            return try DeepCheck(objects: repository.store).isIntact(records) ? reader.checksum() : nil
        }
        return try (isQuick || !Safeguard.backupVerification.isEnabled ? reader.size() == known.size : reader.checksum() == known)
            ? known : nil
    }

    private func copy(_ records: [SegmentRecord], _ name: String) throws -> Result? {
        let result: Result
        do {
            let isLinked = try sourceDirectory.flatMap { from in
                try repository.directory.map { try SystemDisk().linkIfPossible(from + "/" + name, to: $0 + "/" + name) }
            }
            result =
                try isLinked == true
                ? Result(action: .linked, checksum: repository.store.open(name).checksum())
                : Result(action: .copied, checksum: source.open(name).copy(to: repository.store.overwrite(name)))
        } catch {
            if try source.contains(name) { throw error }
            return nil
        }
        if try DeepCheck(objects: repository.store).isIntact(records) { return result }
        try repository.store.delete(name)
        guard try DeepCheck(objects: source).isIntact(records) else { return nil }
        throw StorageError(.unavailable, "the copy of \(name) in \(repository.location) differs from what was written")
    }

    private func footer(_ name: String, in store: any ObjectStore) throws -> [UInt8]? {
        do throws(ObjectStoreError) {
            let reader = try store.open(name)
            let size = try reader.size()
            return try reader.read(max(0, size - SegmentFormat.footerBytes)..<size)
        } catch {
            if error.kind == .notFound { return nil }
            throw error
        }
    }
}
