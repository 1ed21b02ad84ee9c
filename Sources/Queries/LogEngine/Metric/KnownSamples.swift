import CShims
import LogModel

/// What the stages made of kinds of rows in earlier runs and blocks: streams mostly differ in labels that the query does not read.
///
/// With many kinds, a lookup costs what it waits for memory. So an entry lies next to its key, and several keys are fetched at once. One worker
/// uses it, so what each lookup touches is not checked for overlapping access.
final class KnownSamples {
    /// Nil: such rows do not count.
    typealias Sample = (series: Int, value: Double)?

    /// It is followed by its key.
    private struct Entry: BitwiseCopyable {
        var value: Double
        /// Negative: no sample.
        var series: Int32
        var keyBytes: Int32
    }

    /// So many rows are prepared together.
    static let lanes = 32
    /// Long lines hardly repeat.
    private static let keyBytesMax = 512
    private static let bytesMax = 6 << 20
    /// A lookup that hits saves about so many times what one that misses costs.
    private static let hitWorth = 8
    private static let tagMask: UInt64 = 0xFFFF_FFFF_0000_0000

    /// For each lane: the labels of the stream that are read, then the line and metadata of its row.
    private let keys = UnsafeMutableRawPointer.allocate(byteCount: lanes * keyBytesMax, alignment: 1)
    /// A negative count: the row has no key.
    private let prepared = UnsafeMutablePointer<(count: Int, hash: UInt64)>.allocate(capacity: lanes)
    /// The part of the keys for the stream; nil: nothing is known of its rows.
    private var streamKey: [UInt8]?
    /// The upper half of a hash and the offset of its entry plus one, at the place of that half or after it; 0: free.
    @exclusivity(unchecked) private var places = KnownSamples.freePlaces(64)
    /// These two are not arrays, which each lookup would retain.
    @exclusivity(unchecked) private var entries = UnsafeMutableRawBufferPointer.allocate(byteCount: 1 << 10, alignment: 1)
    @exclusivity(unchecked) private var entryBytes = 0
    @exclusivity(unchecked) private var count = 0
    /// Lookups that have found something since it was last emptied.
    @exclusivity(unchecked) private var hits = 0
    /// So many rows bypass it, after it has filled up with rows that did not repeat.
    private var pause = 0
    private let names: [String]?
    /// A row of each kind that is about to be learned.
    private var newRows = UnsafeMutableBufferPointer<Int>.allocate(capacity: lanes)
    private var spare = RowLabels()

    /// - Parameter names: the only ones that the query reads; nil: it may read any.
    init(names: Set<String>?) { self.names = names.map { Array($0) } }

    deinit {
        keys.deallocate()
        prepared.deallocate()
        places.deallocate()
        entries.deallocate()
        newRows.deallocate()
    }

    private static func freePlaces(_ count: Int) -> UnsafeMutableBufferPointer<UInt64> {
        let places = UnsafeMutableBufferPointer<UInt64>.allocate(capacity: count)
        places.initialize(repeating: 0)
        return places
    }

    func removeAll() {
        places.update(repeating: 0)
        entryBytes = 0
        (count, hits) = (0, 0)
    }

    /// Returns whether the query cannot tell the stream from the one before.
    func begin(_ stream: Labels) -> Bool {
        guard let names else { return false }
        var end = 0
        for (place, name) in names.enumerated() {
            _ = stream.withValue(of: name) { value in
                withUnsafeBytes(of: UInt16(truncatingIfNeeded: place)) { Self.append($0, to: keys, at: &end) }
                Self.append(value, to: keys, at: &end)
            }
        }
        Self.append(UnsafeRawBufferPointer(start: nil, count: 0), to: keys, at: &end)
        guard end >= 0 else {
            streamKey = nil
            return false
        }
        let key = UnsafeRawBufferPointer(start: keys, count: end)
        if let streamKey, Bytes.equal(key, streamKey) { return true }
        streamKey = Array(key)
        for lane in 1..<Self.lanes { (keys + lane * Self.keyBytesMax).copyMemory(from: keys, byteCount: end) }
        return false
    }

    /// Finds the sample of each kind of these rows that the tally does not know yet.
    ///
    /// - Parameters:
    ///   - make: is asked for a row that passes the stages, unless one like it is known.
    ///   - resolve: is called after each batch. If it returns series, the samples of that batch have had indices into them.
    @inline(__always)
    func learn(
        _ rows: RunRows, _ run: inout RunLabels, of batch: LogBatch, _ names: inout RowNames, into tally: inout KindTally,
        make: (inout RowLabels, inout RowNames) throws(QueryError) -> Sample, resolve: () throws(QueryError) -> [Int]? = { nil }
    ) throws(QueryError) {
        let kinds = run.kinds
        if newRows.count < rows.count {
            let capacity = max(rows.count, 2 * newRows.count)
            exchange(&newRows, with: .allocate(capacity: capacity)).deallocate()
        }
        let unknown = UnsafeBufferPointer(rebasing: newRows[..<tally.claimUnknown(rows, kinds, into: newRows)])
        if unknown.isEmpty { return }
        var labels = exchange(&spare, with: RowLabels())
        defer { spare = labels }
        var made: [(lane: Int, sample: Sample)] = []
        for start in stride(from: 0, to: unknown.count, by: Self.lanes) {
            let lanes = UnsafeBufferPointer(rebasing: unknown[start...].prefix(Self.lanes))
            prepare(lanes, of: batch)
            for (lane, row) in lanes.enumerated() {
                if let sample = sample(in: lane) {
                    tally.learn(kinds[row], sample)
                    continue
                }
                made.append((lane, try run.make(&labels, of: row, in: batch, &names) ? make(&labels, &names) : nil))
            }
            if made.isEmpty { continue }
            let series = try resolve()
            for (lane, unresolved) in made {
                let sample: Sample = unresolved.map { (series?[$0.series] ?? $0.series, $0.value) }
                keep(sample, in: lane)
                tally.learn(kinds[lanes[lane]], sample)
            }
            made.removeAll(keepingCapacity: true)
        }
    }

    /// Puts rows of the current stream into the lanes, from the first one on.
    private func prepare(_ rows: UnsafeBufferPointer<Int>, of batch: borrowing LogBatch) {
        guard let start = streamKey?.count, pause <= 0 else {
            pause -= rows.count
            for lane in 0..<rows.count { prepared[lane] = (-1, 0) }
            return
        }
        let (keys, prepared, places) = (keys, prepared, places)
        for (lane, row) in rows.enumerated() {
            prepared[lane] = (Self.write(row, of: batch, to: keys + lane * Self.keyBytesMax, from: start), 0)
        }
        // A loop of its own: reading a word that was just written in pieces stalls the processor.
        for lane in 0..<rows.count where prepared[lane].count >= 0 {
            let key = UnsafeRawBufferPointer(start: keys + lane * Self.keyBytesMax, count: prepared[lane].count)
            let hash = UInt64(truncatingIfNeeded: KeyedHash.of(key))
            prepared[lane].hash = hash
            shim_prefetch(places.baseAddress! + Self.home(hash, places.count))
        }
        guard let base = entries.baseAddress else { return }
        for lane in 0..<rows.count {
            let (keyBytes, hash) = prepared[lane]
            var at = Self.home(hash, places.count)
            while places[at] != 0 && (places[at] ^ hash) & Self.tagMask != 0 { at = (at + 1) & (places.count - 1) }
            // Most entries lie in two cache lines.
            let entry = base + Int(places[at] & ~Self.tagMask) - 1
            shim_prefetch(entry)
            shim_prefetch(entry + MemoryLayout<Entry>.size + keyBytes)
        }
    }

    /// Nil if nothing is known of the row in this lane.
    private func sample(in lane: Int) -> Sample? {
        let (keyBytes, hash) = prepared[lane]
        if keyBytes < 0 { return .none }
        let key = UnsafeRawBufferPointer(start: keys + lane * Self.keyBytesMax, count: keyBytes)
        var at = Self.home(hash, places.count)
        while places[at] != 0 {
            defer { at = (at + 1) & (places.count - 1) }
            guard (places[at] ^ hash) & Self.tagMask == 0 else { continue }
            let offset = Int(places[at] & ~Self.tagMask) - 1
            let entry = entries.loadUnaligned(fromByteOffset: offset, as: Entry.self)
            let known = entries[(offset + MemoryLayout<Entry>.size)...].prefix(Int(entry.keyBytes))
            guard Bytes.equal(UnsafeRawBufferPointer(rebasing: known), key) else { continue }
            hits += 1
            return .some(entry.series < 0 ? nil : (Int(entry.series), entry.value))
        }
        return .none
    }

    /// Equal rows of one batch get an entry each, which does no harm.
    private func keep(_ sample: Sample, in lane: Int) {
        let (keyBytes, hash) = prepared[lane]
        if keyBytes < 0 { return }
        let size = MemoryLayout<Entry>.size + keyBytes
        if entryBytes + size + places.count * MemoryLayout<UInt64>.stride > Self.bytesMax {
            if hits * Self.hitWorth < count { pause = Self.hitWorth * count }
            removeAll()
        }
        if 2 * count >= places.count { growPlaces() }
        if entryBytes + size > entries.count { growEntries() }
        precondition(entryBytes + size <= entries.count)
        insert(hash & Self.tagMask | UInt64(entryBytes + 1))
        let entry = Entry(value: sample?.value ?? 0, series: Int32(sample?.series ?? -1), keyBytes: Int32(keyBytes))
        entries.storeBytes(of: entry, toByteOffset: entryBytes, as: Entry.self)
        let key = UnsafeRawBufferPointer(start: keys + lane * Self.keyBytesMax, count: keyBytes)
        UnsafeMutableRawBufferPointer(rebasing: entries[(entryBytes + MemoryLayout<Entry>.size)...]).copyMemory(from: key)
        entryBytes += size
        count += 1
    }

    private func growPlaces() {
        let old = places
        places = Self.freePlaces(2 * old.count)
        for place in old where place != 0 { insert(place) }
        old.deallocate()
    }

    private func growEntries() {
        let old = entries
        // Growing step by step would touch twice as many fresh pages.
        entries = .allocate(byteCount: old.count > Self.bytesMax / 32 ? Self.bytesMax : 2 * old.count, alignment: 1)
        entries.copyMemory(from: UnsafeRawBufferPointer(rebasing: old[..<entryBytes]))
        old.deallocate()
    }

    private func insert(_ place: UInt64) {
        var at = Self.home(place, places.count)
        while places[at] != 0 { at = (at + 1) & (places.count - 1) }
        places[at] = place
    }

    private static func home(_ hash: UInt64, _ count: Int) -> Int { Int(hash >> 32) & (count - 1) }

    /// Returns the end of the key; negative if it is too long.
    @inline(__always)
    private static func write(_ row: Int, of batch: borrowing LogBatch, to key: UnsafeMutableRawPointer, from start: Int) -> Int {
        var end = start
        let line = batch.lineCodes.isEmpty ? 0..<0 : batch.lineRange(Int(batch.lineRows[Int(batch.lineCodes[row])]))
        batch.lines.withUnsafeBytes { append(UnsafeRawBufferPointer(rebasing: $0[line]), to: key, at: &end) }
        let set = batch.metadataCode(row)
        guard set > 0 else { return end }
        for pair in batch.metadataSets[set] {
            var (name, value) = (pair.name, pair.value)
            name.withUTF8 { append(UnsafeRawBufferPointer($0), to: key, at: &end) }
            value.withUTF8 { append(UnsafeRawBufferPointer($0), to: key, at: &end) }
        }
        return end
    }

    @inline(__always)
    private static func append(_ text: UnsafeRawBufferPointer, to key: UnsafeMutableRawPointer, at end: inout Int) {
        let start = end + MemoryLayout<UInt16>.size
        guard end >= 0, start + text.count <= keyBytesMax else {
            end = -1
            return
        }
        key.storeBytes(of: UInt16(text.count), toByteOffset: end, as: UInt16.self)
        if let bytes = text.baseAddress { (key + start).copyMemory(from: bytes, byteCount: text.count) }
        end = start + text.count
    }
}
