import TestSupport
import Testing

/// Only the garbage collector deletes segments and WAL objects (decision 0031). A new entry here needs the same scrutiny.
@Suite struct DeletionTests {
    private func sources(containing words: String...) -> Set<String> {
        let files = Repository.files(below: "Sources", endingIn: ".swift").filter { file in
            let text = Repository.text(file) ?? ""
            return words.contains { !SwiftText.code(of: text, containing: $0).isEmpty }
        }
        let pathsInLayers = files.map { $0.split(separator: "/", maxSplits: 2)[2] }
        return Set(pathsInLayers.map { String($0.dropLast(".swift".count)) })
    }

    @Test func `only listed files hold a store that can delete`() {
        let definitions = ["ObjectStore", "DiskStore", "MemoryStore", "S3/S3Store", "Cache/CachedStore"].map { "ObjectStores/" + $0 }
        let passingItOn = [
            "ServerConfig/Config+Catalog", "ServerConfig/Config+S3", "SigynServer/Cluster/Cluster", "LogStorage/LogStore",
            "LogStorage/Cluster/Neighbours",
        ]
        let users = [
            "LogStorage/Lifecycle/GarbageCollector", "LogStorage/Derived/DerivedWriter", "StoreTools/Backup/BackupRepository",
            "StoreTools/Backup/Restoring", "StoreAdmin/StoreBackups",
        ]
        #expect(sources(containing: "DeletableStore").symmetricDifference(definitions + passingItOn + users) == [])
    }

    @Test func `only listed files delete or overwrite an object`() {
        let stores = ["ObjectStores/S3/S3Store", "ObjectStores/Cache/CachedStore", "LogStorage/Lifecycle/GarbageCollector"]
        let backups = ["BackupRepository", "SegmentBackup", "WALBackup", "Restoring"].map { "StoreTools/Backup/" + $0 }
        // These delete only below `catalog/` and `probe/`, table items and queue messages, or send requests to the API.
        let catalog = [
            "Places/AccessProbe", "Places/BucketBytes", "Places/BucketJournal", "Places/ConditionProbe", "Places/TableJournal",
            "Journal/JournalStorage",
        ]
        let commands = ["Commands/QueriesCommand", "Commands/ErrorsCommand", "Commands/SilencesCommand", "Accounts/AccountCommands"]
        let others = catalog.map { "SharedCatalog/" + $0 } + ["LogShipping/Objects/QueueSource"] + commands.map { "logq/" + $0 }
        // Only its own unfinished copies, local files that are verified in the bucket (decision 0043), and probes.
        let move = ["StoreAdmin/SegmentMove", "StoreAdmin/MoveEstimate"]
        // Only a corrupt derived object, and the record of a copy's changes.
        let derived = ["LogStorage/Derived/DerivedWriter", "StoreAdmin/StoreBackups+StandIn"]
        #expect(sources(containing: ".delete(", ".overwrite(").symmetricDifference(stores + backups + others + move + derived) == [])
    }
}
