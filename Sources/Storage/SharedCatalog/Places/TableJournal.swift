import AWS
import LogCatalog

/// A journal as items of a DynamoDB table, which reads like a log in AWS' console: `cluster` is the partition, `key` the number.
public struct TableJournal: Journal {
    private let table: TableClient
    private let cluster: String

    /// - Parameter cluster: one table serves many.
    public init(_ table: TableClient, cluster: String) {
        self.table = table
        self.cluster = cluster
    }

    private static let pointerKey = "pointer"

    private func key(_ key: String) -> [String: String] { ["cluster": cluster, "key": key] }

    public func entries(behind number: UInt64) throws(CatalogError) -> [(number: UInt64, text: [UInt8])] {
        Self.entries(in: try items(behind: number), behind: number)
    }

    /// One request where nothing has changed, as for most queries: the pointer's key comes behind all numbers, and the newest entries are never removed.
    public func reading(behind number: UInt64) throws(CatalogError) -> (entries: [[UInt8]], pointer: JournalPointer?) {
        let items = try items(behind: number)
        if items.count == 1 && items[0]["key"] == Self.pointerKey { return ([], try pointer(in: items[0])) }
        return (Self.entries(in: items, behind: number).map(\.text), try pointer())
    }

    private func items(behind number: UInt64) throws(CatalogError) -> [[String: String]] {
        try calling { () throws(AWSError) in
            try table.query(
                partition: ("cluster", cluster), sort: "key", from: BucketJournal.digits(number + 1), to: Self.pointerKey,
                attributes: ["key", "change", "node"])
        }
    }

    private static func entries(in items: [[String: String]], behind number: UInt64) -> [(number: UInt64, text: [UInt8])] {
        var found: [(number: UInt64, text: [UInt8])] = []
        for item in items {
            // Behind a gap stands what was put at numbers that had been removed.
            guard item["key"].flatMap({ UInt64($0) }) == number + UInt64(found.count) + 1 else { break }
            // An item is written atomically, so one that names its writer and has no change is damaged. A bare one only takes its number.
            let text = item["change"].flatMap { $0.isEmpty && item["node"] != nil ? nil : $0 } ?? "empty"
            found.append((number + UInt64(found.count) + 1, Array(text.utf8)))
        }
        return found
    }

    public func put(_ text: [UInt8], at number: UInt64, _ label: JournalLabel) throws(CatalogError) -> [UInt8] {
        let key = key(BucketJournal.digits(number))
        let item = key.merging(
            ["at": label.at, "node": "\(label.node)", "what": label.what, "change": String(decoding: text, as: UTF8.self)]
        ) { $1 }
        let isPut = try calling { () throws(AWSError) in try table.put(item, ifAbsent: "key") }
        if isPut { return text }
        guard let standing = try calling({ () throws(AWSError) in try table.get(key) }) else {
            throw CatalogError(.unavailable, "entry \(number) was removed by a concurrent checkpoint")
        }
        return Array((standing["change"] ?? "").utf8)
    }

    public func pointer() throws(CatalogError) -> JournalPointer? {
        guard let item = try calling({ () throws(AWSError) in try table.get(key(Self.pointerKey)) }) else { return nil }
        return try pointer(in: item)
    }

    private func pointer(in item: [String: String]) throws(CatalogError) -> JournalPointer {
        guard let pointer = JournalPointer(parsing: Array((item["change"] ?? "").utf8)) else {
            throw .needsRebuild("the pointer of \(cluster) in \(table.name) is corrupt")
        }
        return pointer
    }

    public func move(from old: JournalPointer?, to new: JournalPointer) throws(CatalogError) -> Bool {
        var item = key(Self.pointerKey)
        item["change"] = String(decoding: new.text, as: UTF8.self)
        let isPut = try calling { () throws(AWSError) in
            if let old { return try table.put(item, where: "change", is: String(decoding: old.text, as: UTF8.self)) }
            return try table.put(item, ifAbsent: "key")
        }
        if isPut { return true }
        return try pointer() == new
    }

    public func reset(to pointer: JournalPointer) throws(CatalogError) {
        let item = key(Self.pointerKey).merging(["change": String(decoding: pointer.text, as: UTF8.self)]) { $1 }
        try calling { () throws(AWSError) in try table.put(item) }
    }

    public func numbers() throws(CatalogError) -> [UInt64] { try keys(through: 9_999_999_999_999_999).compactMap { UInt64($0) } }

    public func remove(through number: UInt64) throws(CatalogError) {
        let keys = try keys(through: number).map(key)
        try calling { () throws(AWSError) in try table.delete(keys) }
    }

    private func keys(through number: UInt64) throws(CatalogError) -> [String] {
        try calling { () throws(AWSError) in
            try table.query(
                partition: ("cluster", cluster), sort: "key", from: BucketJournal.digits(0), to: BucketJournal.digits(number),
                attributes: ["key"])
        }.compactMap { $0["key"] }
    }

    /// Sorts after the pointer, so that reading the journal does not return it.
    private static let storeKey = "store"

    public func storeID() throws(CatalogError) -> Int64? {
        try calling { () throws(AWSError) in try table.get(key(Self.storeKey)) }?["id"].flatMap { Int64($0) }
    }

    public func setStoreID(_ id: Int64) throws(CatalogError) {
        try calling { () throws(AWSError) in try table.put(key(Self.storeKey).merging(["id": "\(id)"]) { $1 }) }
    }

    // MARK: who lives

    /// A partition of its own, so that reading the journal does not meet them.
    private func beatKey(_ node: UInt64) -> [String: String] { ["cluster": cluster + "/nodes", "key": BucketJournal.digits(node)] }

    public func beat(_ node: UInt64, _ text: String) throws(CatalogError) {
        try calling { () throws(AWSError) in try table.put(beatKey(node).merging(["beat": text]) { $1 }) }
    }

    public func beats() throws(CatalogError) -> [UInt64: String] {
        let items = try calling { () throws(AWSError) in
            try table.query(
                partition: ("cluster", cluster + "/nodes"), sort: "key", from: BucketJournal.digits(0), to: "9999999999999999",
                attributes: ["key", "beat"])
        }
        return Dictionary(items.compactMap { item in item["key"].flatMap { UInt64($0) }.map { ($0, item["beat"] ?? "") } }) { $1 }
    }

    public func forgetBeat(of node: UInt64) throws(CatalogError) {
        try calling { () throws(AWSError) in try table.delete([beatKey(node)]) }
    }

    private func calling<T>(_ body: () throws(AWSError) -> T) throws(CatalogError) -> T {
        do throws(AWSError) { return try body() } catch {
            if error.kind == .notFound {
                throw CatalogError(
                    .unavailable,
                    "table \(table.name) does not exist: create it with the partition key `cluster` and the sort key `key`, both strings (docs/reference/cluster.md)"
                )
            }
            throw CatalogError(.unavailable, "the shared catalog: \(error.message)")
        }
    }
}
