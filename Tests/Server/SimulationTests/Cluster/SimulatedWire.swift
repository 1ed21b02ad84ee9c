import LogCatalog
import LogModel
import ObjectStores
import SharedCatalog
import TestSupport

/// The bucket of all servers: whole names, and conditions that hold.
final class SimulatedBucket: @unchecked Sendable {
    // Sendable: threads of a simulation run one at a time.
    private var objects: [String: (bytes: [UInt8], tag: String)] = [:]
    private var count = 0

    func get(_ name: String) -> (bytes: [UInt8], tag: String)? { objects[name] }

    func put(_ name: String, _ bytes: [UInt8], _ condition: PutCondition) -> Bool {
        switch condition {
        case .always: break
        case .ifAbsent: if objects[name] != nil { return false }
        case .ifUnchanged(let tag): if objects[name]?.tag != tag { return false }
        }
        count += 1
        objects[name] = (bytes, "\(count)")
        return true
    }

    func delete(_ name: String) { objects[name] = nil }

    func list(_ prefix: String) -> [String] { objects.keys.filter { $0.hasPrefix(prefix) }.sorted() }
}

/// No answer came: what was asked for may have happened, or happen yet.
struct NoAnswer: Error {}

/// A server's way to the bucket and to the others. It takes time, loses requests and answers, and brings some late; a dead server's leads nowhere.
final class SimulatedWire: @unchecked Sendable {
    // Sendable: threads of a simulation run one at a time.
    private static let millisecond: Int64 = 1_000_000

    let simulation: Simulation
    let bucket: SimulatedBucket
    /// Who carries what was sent by servers that are dead or asleep.
    private let network: Int
    var isCut = false
    var isUnsure = true

    init(_ simulation: Simulation, _ bucket: SimulatedBucket, network: Int = 0) {
        (self.simulation, self.bucket, self.network) = (simulation, bucket, network)
    }

    func send<T>(_ request: @escaping @Sendable () -> T) throws(NoAnswer) -> T {
        simulation.sleep(Int64(simulation.int(in: 1...12)) * Self.millisecond)
        let fate = isUnsure ? simulation.int(in: 0...999) : 999
        if isCut || fate == 0 { throw NoAnswer() }
        if fate < 4 {
            simulation.within(network) {
                simulation.start { [simulation] in
                    simulation.sleep(Int64(simulation.int(in: 1...4000)) * Self.millisecond)
                    _ = request()
                }
            }
            throw NoAnswer()
        }
        let answer = request()
        simulation.sleep(Int64(simulation.int(in: 1...6)) * Self.millisecond)
        if isCut || fate < 8 { throw NoAnswer() }
        return answer
    }

    /// An upload may break and leave an empty object.
    func put(_ name: String, _ bytes: [UInt8], _ condition: PutCondition) throws(NoAnswer) -> Bool {
        let isBroken = isUnsure && simulation.oneIn(200)
        let isPut = try send { [bucket] in bucket.put(name, isBroken ? [] : bytes, condition) }
        if isPut && isBroken { throw NoAnswer() }
        return isPut
    }
}

/// The bucket as the catalog sees it.
struct SimulatedBytes: NamedBytes {
    let wire: SimulatedWire

    private func asking<T>(_ body: () throws(NoAnswer) -> T) throws(CatalogError) -> T {
        do throws(NoAnswer) { return try body() } catch { throw CatalogError(.unavailable, "no answer") }
    }

    func get(_ name: String) throws(CatalogError) -> (bytes: [UInt8], tag: String)? {
        let bucket = wire.bucket
        return try asking { () throws(NoAnswer) in try wire.send { bucket.get(name) } }
    }

    func put(_ name: String, _ bytes: [UInt8], _ condition: PutCondition) throws(CatalogError) -> Bool {
        try asking { () throws(NoAnswer) in try wire.put(name, bytes, condition) }
    }

    func list(_ prefix: String) throws(CatalogError) -> [String] {
        let bucket = wire.bucket
        return try asking { () throws(NoAnswer) in try wire.send { bucket.list(prefix) } }
    }

    func delete(_ name: String) throws(CatalogError) {
        let bucket = wire.bucket
        try asking { () throws(NoAnswer) in try wire.send { bucket.delete(name) } }
    }
}

/// The bucket as the store sees it.
struct SimulatedObjects: DeletableStore {
    let wire: SimulatedWire
    let broken: ClusterRule?
    var onList: @Sendable () -> Void = {}

    private static let noAnswer = ObjectStoreError(.unavailable, "no answer")

    fileprivate func asking<T>(_ body: () throws(NoAnswer) -> T) throws(ObjectStoreError) -> T {
        do throws(NoAnswer) { return try body() } catch { throw Self.noAnswer }
    }

    func write(_ name: String) throws(ObjectStoreError) -> any ObjectWriter { Writer(self, name) }

    func open(_ name: String) throws(ObjectStoreError) -> any ObjectReader { Reader(objects: self, name: name) }

    func delete(_ name: String) throws(ObjectStoreError) {
        let (bucket, broken) = (wire.bucket, broken)
        try asking { () throws(NoAnswer) in
            try wire.send {
                bucket.delete(name)
                guard broken == .sealsStay, name.hasPrefix("wal/") else { return }
                for other in bucket.list(String(name.prefix(13))) where (bucket.get(other)?.bytes).map(Self.isSealOrVoid) == true {
                    bucket.delete(other)
                }
            }
        }
    }

    static func isSeal(_ bytes: [UInt8]) -> Bool { bytes.starts(with: Array("SIGYNEND".utf8)) }
    private static func isSealOrVoid(_ bytes: [UInt8]) -> Bool { bytes.isEmpty || isSeal(bytes) }

    func list(_ prefix: String, after name: String) throws(ObjectStoreError) -> [String] {
        onList()
        let bucket = wire.bucket
        return try asking { () throws(NoAnswer) in try wire.send { bucket.list(prefix).filter { $0 > name } } }
    }

    private final class Writer: ObjectWriter {
        private let objects: SimulatedObjects
        private let name: String
        private var bytes: [UInt8] = []

        init(_ objects: SimulatedObjects, _ name: String) { (self.objects, self.name) = (objects, name) }

        func append(_ more: [UInt8]) throws(ObjectStoreError) { bytes += more }
        func abandon() {}

        func finish() throws(ObjectStoreError) {
            let (wire, name, bytes) = (objects.wire, name, bytes)
            if objects.broken == .logsAreSealed && SimulatedObjects.isSeal(bytes) { return }
            let condition = objects.broken == .logsAreNotOverwritten ? PutCondition.always : .ifAbsent
            let isPut = try objects.asking { () throws(NoAnswer) in try wire.put(name, bytes, condition) }
            if isPut { return }
            let there = try objects.asking { () throws(NoAnswer) in try wire.send { wire.bucket.get(name)?.bytes } }
            if there != bytes { throw ObjectStoreError(.unavailable, "\(name) is there already") }
        }
    }

    /// Asks for each piece, as one does far away.
    private final class Reader: ObjectReader {
        private let objects: SimulatedObjects
        private let name: String

        init(objects: SimulatedObjects, name: String) { (self.objects, self.name) = (objects, name) }

        private func bytes() throws(ObjectStoreError) -> [UInt8] {
            let (bucket, name, wire) = (objects.wire.bucket, name, objects.wire)
            let there = try objects.asking { () throws(NoAnswer) in try wire.send { bucket.get(name)?.bytes } }
            guard let there else { throw ObjectStoreError(.notFound, "\(name) is gone") }
            return there
        }

        func size() throws(ObjectStoreError) -> Int { try bytes().count }

        func read(at offset: Int, into buffer: UnsafeMutableRawBufferPointer) throws(ObjectStoreError) {
            try MemoryReader(bytes: bytes(), name: name).read(at: offset, into: buffer)
        }
    }
}
