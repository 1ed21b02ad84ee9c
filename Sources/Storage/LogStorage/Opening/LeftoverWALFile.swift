import LogCatalog
import LogHead
import LogModel
import LogWAL
import ObjectStores

/// A WAL file that is found at startup although the catalog calls it flushed.
///
/// Usually a crash came between the flush and the deletion. But the position is only a number: with
/// a catalog that was put back, the file may hold other entries, or their segment may be gone.
struct LeftoverWALFile {
    enum Verdict {
        /// Segments of the catalog hold all of its entries.
        case flushed
        case needed
        /// It may be the only copy of some entries, and may hold others that were erased.
        case undecided
    }

    let number: UInt64
    let window: WALWindow<any Error>
    /// The bytes that count, if the next file tells.
    private let limit: Int?

    init(_ number: UInt64, next: UInt64?, in logs: LogFolder) throws {
        self.number = number
        window = try logs.window(number)
        let header = try next.flatMap { next in
            let successor = try logs.window(next)
            let start = try successor.bytes(0..<min(successor.size, WALFormat.headerBytes))
            return WALReplay.intactHeader(Array(start))
        }
        limit = header?.previous == number ? header?.previousLength : nil
    }

    /// Passes each intact record, with its stored size.
    func forEachRecord(_ body: (WALRecord, Int) throws -> Void) throws {
        _ = try WALReplay.read(window, file: "", limit: limit, isLast: true) { record, range in
            try body(record, range.count)
        }
    }

    /// Compares the entries with the segments, in heads of at most `headBytesMax`. Blocks.
    func examine(
        _ catalog: CatalogState, objects: any ObjectStore, headBytesMax: Int
    ) throws -> Verdict {
        let erased = catalog.erasedExtents
        var mayHoldErasedLines = false
        var isFlushed = true
        var head = Head(generation: 0, lastLog: number)
        func compareHead() {
            let comparison = HeadComparison([head], objects: objects)
            // An unavailable store proves nothing, and must not prevent the start.
            do { isFlushed = try isFlushed && comparison.isContained(in: catalog.segments) } catch {
                isFlushed = false
            }
            head = Head(generation: 0, lastLog: number)
        }
        try forEachRecord { record, _ in
            guard let extent = record.extent else { return }
            if erased.contains(where: extent.overlaps) { mayHoldErasedLines = true }
            head.insert(record.entries, tenant: record.tenant, now: 0)
            if head.memoryBytes >= headBytesMax { compareHead() }
        }
        compareHead()
        if isFlushed { return .flushed }
        return mayHoldErasedLines ? .undecided : .needed
    }
}
