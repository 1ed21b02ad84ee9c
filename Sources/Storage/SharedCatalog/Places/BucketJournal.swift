import JSONCoding
import LogCatalog
import LogModel
import ObjectStores

/// A journal as objects of a bucket: `catalog/journal/0000000000004711.json`, `catalog/pointer.json`.
public struct BucketJournal: Journal {
    private static let prefix = "catalog/journal/"
    private static let pointerName = "catalog/pointer.json"

    private let bytes: any NamedBytes
    private let requestsMax: Int

    /// - Parameter requestsMax: concurrent ones.
    public init(_ bytes: any NamedBytes, requestsMax: Int = 64) {
        (self.bytes, self.requestsMax) = (bytes, max(1, requestsMax))
    }

    /// Sixteen, so that names sort by number.
    static func digits(_ number: UInt64) -> String {
        let digits = String(number)
        return String(repeating: "0", count: max(0, 16 - digits.count)) + digits
    }

    private static func name(_ number: UInt64) -> String { prefix + digits(number) + ".json" }

    /// Most readings find nothing or one entry, and a few restarts leave a dozen. Only a longer journal is worth a connection per request.
    private static func batchSize(after found: Int) -> Int {
        let smallBatch = 4
        let shortJournal = 15
        return found < shortJournal ? min(found + 1, smallBatch) : .max
    }

    public func entries(behind number: UInt64) throws(CatalogError) -> [(number: UInt64, text: [UInt8])] {
        var found: [(number: UInt64, text: [UInt8])] = []
        while true {
            let count = min(requestsMax, Self.batchSize(after: found.count))
            let numbers = (0..<UInt64(count)).map { number + UInt64(found.count) + 1 + $0 }
            let results = OwnThread.map(numbers, threads: count) { [bytes] number in
                Result { () throws(CatalogError) in try bytes.get(Self.name(number))?.bytes }
            }
            for (number, result) in zip(numbers, results) {
                guard let text = try result.get() else { return found }
                found.append((number, text))
            }
        }
    }

    public func put(_ text: [UInt8], at number: UInt64, _ label: JournalLabel) throws(CatalogError) -> [UInt8] {
        let name = Self.name(number)
        if try bytes.put(name, text, .ifAbsent) { return text }
        guard let (standing, _) = try bytes.get(name) else {
            throw CatalogError(.unavailable, "\(name) was removed by a concurrent checkpoint")
        }
        return standing
    }

    public func pointer() throws(CatalogError) -> JournalPointer? { try found()?.pointer }

    private func found() throws(CatalogError) -> (pointer: JournalPointer, tag: String)? {
        guard let (text, tag) = try bytes.get(Self.pointerName) else { return nil }
        if text.isEmpty { return (try newest(), tag) }
        guard let pointer = JournalPointer(parsing: text) else { throw .needsRebuild("\(Self.pointerName) is corrupt") }
        return (pointer, tag)
    }

    /// Where the pointer is empty, which an upload leaves that broke: the newest checkpoint is as good, and nobody relies on entries before it.
    private func newest() throws(CatalogError) -> JournalPointer {
        for name in try bytes.list(Checkpoint.prefix).sorted().reversed() {
            if let number = Checkpoint.number(ofName: name), try bytes.get(name)?.bytes.isEmpty == false {
                return JournalPointer(checkpoint: number, removed: number)
            }
        }
        throw .needsRebuild("\(Self.pointerName) is empty, and there is no checkpoint")
    }

    public func move(from old: JournalPointer?, to new: JournalPointer) throws(CatalogError) -> Bool {
        let there = try found()
        guard there?.pointer == old else { return there?.pointer == new }
        if try bytes.put(Self.pointerName, new.text, there.map { .ifUnchanged(tag: $0.tag) } ?? .ifAbsent) { return true }
        return try pointer() == new
    }

    public func remove(through number: UInt64) throws(CatalogError) {
        let stored = try NumberedObjects.remaining(through: number, list: numbers(after:)).numbers
        _ = try OwnThread.map(stored, threads: min(NumberedObjects.gap, requestsMax)) { [bytes] found throws(CatalogError) in
            try bytes.delete(Self.name(found))
        }
    }

    public func numbers() throws(CatalogError) -> [UInt64] { try numbers(after: 0) }

    public func numbers(after number: UInt64) throws(CatalogError) -> [UInt64] {
        try bytes.list(Self.prefix, after: Self.name(number)).compactMap { UInt64($0.dropFirst(Self.prefix.count).dropLast(5)) }.sorted()
    }

    public func reset(to pointer: JournalPointer) throws(CatalogError) { _ = try bytes.put(Self.pointerName, pointer.text, .always) }
}

extension BucketJournal {
    private static let beats = "catalog/nodes/"

    private static func beat(of node: UInt64) -> String { beats + digits(node) + ".json" }

    public func beat(_ node: UInt64, _ text: String) throws(CatalogError) {
        _ = try bytes.put(Self.beat(of: node), Array(text.utf8), .always)
    }

    public func beats() throws(CatalogError) -> [UInt64: String] {
        try beats(of: bytes.list(Self.beats).compactMap { UInt64($0.dropFirst(Self.beats.count).dropLast(5)) })
    }

    public func beats(of nodes: [UInt64]) throws(CatalogError) -> [UInt64: String] {
        var found: [UInt64: String] = [:]
        for node in nodes {
            guard let (text, _) = try bytes.get(Self.beat(of: node)) else { continue }
            found[node] = String(decoding: text, as: UTF8.self)
        }
        return found
    }

    public func forgetBeat(of node: UInt64) throws(CatalogError) { try bytes.delete(Self.beat(of: node)) }
}

extension JournalPointer {
    var text: [UInt8] { Array(JSONCoder.text(of: self).utf8) }

    init?(parsing text: [UInt8]) {
        do { self = try JSONCoder.decode(Self.self, from: text) } catch { return nil }
        guard removed <= checkpoint else { return nil }
    }
}
