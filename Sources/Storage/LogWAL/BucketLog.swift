import LogCatalog
import LogModel
import ObjectStores

/// The log of one server beside the segments (docs/format/wal.md): `wal/00000012/0000000000000341.wal`, an object for each write.
///
/// A number is used once. An upload that broke may leave an empty object: it takes its number and means nothing. A seal says that somebody else
/// has taken the log over; it stays for good, so that its owner can write nothing behind it.
public struct BucketLog: Sendable {
    /// What stands under a number.
    public enum Standing: Equatable, Sendable {
        /// What was put.
        case ours
        case void
        case seal
        /// What nobody should have put there.
        case other
    }

    private static let sealMagic = Array("SIGYNEND".utf8)
    private static let concurrentReads = 32

    public let objects: any ObjectStore
    public let node: UInt64

    public init(objects: any ObjectStore, node: UInt64) {
        self.objects = objects
        self.node = node
    }

    public var folder: String {
        let digits = String(node)
        return "wal/" + String(repeating: "0", count: max(0, 8 - digits.count)) + digits + "/"
    }

    public func name(_ number: UInt64) -> String { folder + WALFormat.fileName(number) }

    /// Puts bytes under a number that is free.
    ///
    /// - Throws: ``ObjectStoreError`` when nobody knows whether they are there, or will be.
    public func put(_ bytes: [UInt8], at number: UInt64) throws(ObjectStoreError) -> Standing {
        do throws(ObjectStoreError) {
            let writer = try objects.write(name(number))
            try writer.append(bytes)
            try writer.finish()
            return .ours
        } catch {
            guard let there = try read(number) else { throw error }
            if there == bytes { return .ours }
            return there.isEmpty ? .void : Self.isSeal(there) ? .seal : .other
        }
    }

    /// Nil: nothing is there.
    private func read(_ number: UInt64) throws(ObjectStoreError) -> [UInt8]? {
        do throws(ObjectStoreError) { return try objects.readAll(name(number)) } catch {
            if error.kind == .notFound { return nil }
            throw error
        }
    }

    /// Numbers behind this one that are in use, ascending.
    public func numbers(behind number: UInt64) throws(ObjectStoreError) -> [UInt64] {
        try objects.list(folder, after: name(number)).compactMap { WALFormat.fileNumber(String($0.dropFirst(folder.count))) }.sorted()
    }

    /// Returns the node and number in the name of a WAL object.
    public static func parse(_ name: String) -> (node: UInt64, number: UInt64)? {
        let parts = name.split(separator: "/")
        guard parts.count == 3, let node = UInt32(parts[1]), let number = WALFormat.fileNumber(String(parts[2])) else { return nil }
        return (UInt64(node), number)
    }

    public static func isSeal(_ bytes: [UInt8]) -> Bool { bytes.starts(with: sealMagic) }

    /// Returns false for a seal, an empty object or a missing one.
    public func holdsRecords(_ number: UInt64) throws(ObjectStoreError) -> Bool {
        do throws(ObjectStoreError) {
            let reader = try objects.open(name(number))
            let size = try reader.size()
            if size == 0 { return false }
            return try reader.read(0..<min(size, Self.sealMagic.count)) != Self.sealMagic
        } catch {
            if error.kind == .notFound { return false }
            throw error
        }
    }

    public struct Contents: Sendable {
        /// The intact records, unless they were passed to a closure.
        public var pieces: [LogPiece] = []
        public var last: UInt64
        /// Truncated or replaced objects, and the first number of each gap. The objects are flushed and deleted if the catalog says so afterwards, and lost otherwise.
        public var missing: [UInt64] = []
        public var corrupt: [(number: UInt64, bytes: ArraySlice<UInt8>)] = []

        public var isIntact: Bool { missing.isEmpty && corrupt.isEmpty }
    }

    /// Reads the objects after a position into memory.
    ///
    /// - Parameter bytesMax: it fails for a WAL that is larger.
    public func contents(after position: UInt64, bytesMax: Int = .max) throws(StorageError) -> Contents {
        var (pieces, total) = ([LogPiece](), 0)
        var contents = try replay(after: position, readBytes: bytesMax / 4) { (_, bytes, end) throws(StorageError) in
            total += bytes.count
            guard total <= bytesMax else {
                throw StorageError(.unavailable, "the WAL of node \(node) exceeds \(bytesMax) bytes: retry after its failover")
            }
            if pieces.last?.end != end { pieces.append(LogPiece(end: end, records: [])) }
            pieces[pieces.count - 1].records += bytes
        }
        contents.pieces = pieces
        return contents
    }

    /// Passes the intact records after a position to `take`, in order, each with its bytes and the end of its object.
    ///
    /// - Parameter readBytes: the size of the objects that are in memory at a time, unless a single one is larger.
    public func replay(
        after position: UInt64, through last: UInt64 = .max, readBytes: Int,
        take: (WALRecord, ArraySlice<UInt8>, LogPlace) throws(StorageError) -> Void
    ) throws(StorageError) -> Contents {
        var contents = Contents(last: position)
        var previousSize: Int?
        var unread = try listing(after: position).prefix { $0.number <= last }
        while !unread.isEmpty {
            for (number, bytes) in try readSome(of: &unread, bytesMax: readBytes) {
                let follows = number == contents.last &+ 1
                if !follows || bytes == nil { contents.missing.append(contents.last &+ 1) }
                contents.last = number
                if let bytes { try replay(bytes, previousSize: follows ? previousSize : nil, &contents, take: take) }
                previousSize = bytes?.count
            }
        }
        return contents
    }

    private typealias Listed = (number: UInt64, size: Int)

    private func listing(after position: UInt64) throws(StorageError) -> [Listed] {
        let sizes: [String: Int]
        do throws(ObjectStoreError) { sizes = try objects.sizes(folder, after: name(position)) } catch { throw unreadable(error) }
        let listed: [Listed] = sizes.compactMap { name, size in Self.parse(name).map { ($0.number, size) } }
        return listed.sorted { $0.number < $1.number }
    }

    /// Removes the first objects from a listing and reads them. One that has been deleted meanwhile has no bytes.
    private func readSome(of unread: inout ArraySlice<Listed>, bytesMax: Int) throws(StorageError) -> [(UInt64, [UInt8]?)] {
        var (numbers, room) = ([UInt64](), bytesMax)
        while let next = unread.first, numbers.isEmpty || next.size <= room {
            numbers.append(unread.removeFirst().number)
            room -= min(next.size, room)
        }
        do throws(ObjectStoreError) {
            return try OwnThread.map(numbers, threads: Self.concurrentReads) { (number) throws(ObjectStoreError) in
                (number, try self.read(number))
            }
        } catch { throw unreadable(error) }
    }

    private func unreadable(_ error: ObjectStoreError) -> StorageError {
        StorageError(.unavailable, "cannot read the WAL of node \(node): \(error.message)")
    }

    /// Replays the object with the number `contents.last`.
    private func replay(
        _ bytes: [UInt8], previousSize: Int?, _ contents: inout Contents,
        take: (WALRecord, ArraySlice<UInt8>, LogPlace) throws(StorageError) -> Void
    ) throws(StorageError) {
        let number = contents.last
        if bytes.isEmpty || Self.isSeal(bytes) { return }
        if let header = WALReplay.intactHeader(bytes) {
            guard header.number == number else { return contents.missing.append(number) }
            // Only its successor tells a truncated object from an upload that broke.
            if let previousSize, previousSize < header.previousLength, contents.corrupt.last?.number != number - 1 {
                contents.missing.append(number - 1)
            }
        }
        // The header holds no entries, and each record has its own checksum.
        let (window, end) = (WALWindow<StorageError>(bytes), LogPlace(number: number, length: bytes.count))
        let file = try WALReplay.read(window, file: name(number), limit: nil, isLast: false) { (record, range) throws(StorageError) in
            try take(record, bytes[range], end)
        }
        let damage = bytes.count <= WALFormat.headerBytes ? [bytes.indices] : file.damage.map(\.range)
        contents.corrupt += damage.map { (number, bytes[$0]) }
    }

    public func quarantineName(_ number: UInt64, offset: Int) -> String {
        "wal-damaged" + name(number).dropFirst("wal".count) + "-\(offset)"
    }

    /// Copies a corrupt range to `wal-damaged/`, where nothing reads or deletes it.
    public func quarantine(_ bytes: ArraySlice<UInt8>, of number: UInt64) throws(StorageError) {
        do throws(ObjectStoreError) {
            let writer = try objects.write(quarantineName(number, offset: bytes.startIndex))
            try writer.append(Array(bytes))
            try writer.finish()
        } catch { if !error.isConflict { throw StorageError(wrapping: error) } }
    }

    /// Ends the log behind a file for its owner: nothing is acknowledged there any more.
    public func seal(behind number: UInt64, by other: UInt64) throws(StorageError) {
        let seal = Self.sealMagic + Array(" taken over by node \(other)\n".utf8)
        do throws(ObjectStoreError) {
            var last = try numbers(behind: number).last ?? number
            while true {
                // Somebody else may have sealed it before us.
                if last > number, try read(last)?.starts(with: Self.sealMagic) == true { return }
                last += 1
                if try put(seal, at: last) == .ours { return }
            }
        } catch { throw StorageError(.unavailable, "cannot recover the WAL of node \(node): \(error.message)") }
    }
}
