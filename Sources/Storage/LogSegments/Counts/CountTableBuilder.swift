import LogModel

/// Counts the rows of a segment's blocks at all resolutions, and keeps the tables that are worth
/// their size (decision 0086).
struct CountTableBuilder {
    typealias Table = (layout: CountLayout, packed: BlockEncoder.Packed)

    /// In seconds; each divides the next.
    private static let fineWidths: [Int64] = [1, 5, 15, 30]
    private static let coarseWidths: [Int64] = [60, 300, 3600, 86_400]
    private static let templateWidths: [Int64] = [30] + coarseWidths
    private static let volumes = CountLayout(seconds: 60, hasBytes: true)
    private static let levelVolumes = CountLayout(seconds: 60, hasLevels: true, hasBytes: true)
    private static let levelNames = CountLayout.levelNames.map { Array($0.utf8) }
    private static let setBytesMax = 128
    /// A query decompresses a table as a whole.
    private static let tableBytesMax = 8 << 20
    /// A table is not compressed if it would have to shrink by more than this factor.
    private static let ratioMax = 12
    /// With fewer rows in an average cell, volumes take too much space beside the rows.
    private static let rowsPerCellMin = 4
    /// The table of templates may be so many times as large as all others together.
    private static let templateRoomFactor = 3

    /// The encoded blocks of the tables that have not grown too large.
    private var tables: [CountLayout: [UInt8]] = [volumes: [], levelVolumes: []]
    private var sets = NumberedTexts()
    private var rows = 0
    private var volumeCells = 0
    private var hasShapes = false
    private let share: Double

    /// - Parameter share: see ``SegmentOptions/countsShare``.
    init(share: Double) {
        self.share = share
        _ = sets.number(ofRepeating: UnsafeRawBufferPointer(start: nil, count: 0))
        for seconds in Self.fineWidths + Self.coarseWidths { tables[Self.levels(seconds)] = [] }
        for seconds in Self.templateWidths { tables[Self.templates(seconds)] = [] }
    }

    private static func levels(_ seconds: Int64) -> CountLayout {
        CountLayout(seconds: seconds, hasLevels: true)
    }

    private static func templates(_ seconds: Int64) -> CountLayout {
        CountLayout(seconds: seconds, hasLevels: true, hasTemplates: true)
    }

    /// Lines that compress to almost nothing still get counts.
    private func room(segmentBytes: Int) -> Int { Int(share * Double(max(segmentBytes, 4 * rows))) }

    /// - Parameters:
    ///   - templates: by row; nil if the block has no shape.
    ///   - segmentBytes: those written so far.
    mutating func add(
        _ source: BlockBuilder, as block: SegmentDirectory.Block, templates: [UInt16]?,
        segmentBytes: Int
    ) {
        rows += block.rows
        let bytesMax = 256 << 10 + Self.ratioMax * room(segmentBytes: segmentBytes)
        func append(_ cells: [CountCell], to layout: CountLayout) {
            guard var table = tables.removeValue(forKey: layout) else { return }
            cells.encode(layout, of: block, to: &table)
            let fits = table.count <= min(bytesMax, Self.tableBytesMax)
            if fits || layout == Self.volumes { tables[layout] = table }
        }
        var cells = block.mayHaveCounts ? Self.cells(of: source, Self.volumes, sets: []) : []
        volumeCells += cells.count
        append(cells, to: Self.volumes)

        var layout = Self.levels(1)
        let sets = block.mayHaveCounts ? levelSets(of: source.metadataSets) : nil
        cells = sets.map { Self.cells(of: source, layout, sets: $0) } ?? []
        for seconds in Self.fineWidths + Self.coarseWidths {
            if seconds > layout.seconds { cells.widen(from: layout, to: Self.levels(seconds)) }
            layout.seconds = seconds
            append(cells, to: layout)
            if seconds == Self.levelVolumes.seconds { append(cells, to: Self.levelVolumes) }
        }

        layout = Self.templates(Self.templateWidths[0])
        cells = []
        if let sets, let templates {
            cells = [CountCell](of: source, layout, sets: sets, templates: templates)
            hasShapes = true
        }
        for wider in Self.templateWidths.map(Self.templates) {
            if wider != layout { cells.widen(from: layout, to: wider) }
            layout = wider
            append(cells, to: layout)
        }
    }

    /// Returns the number of the levels in each metadata set; nil if they are too many or too long.
    private mutating func levelSets(of metadata: ByteTexts) -> [Int32]? {
        var numbers: [Int32] = []
        var pairs: [UInt8] = []
        for set in 0..<metadata.count {
            pairs.removeAll(keepingCapacity: true)
            // Malformed metadata gets no counts, so the query that reads it reports it.
            do { try metadata.withBytes(set) { try Self.copyLevels(of: $0, to: &pairs) } } catch {
                return nil
            }
            if pairs.count > Self.setBytesMax || sets.count == CountLayout.setsMax { return nil }
            numbers.append(Int32(pairs.withUnsafeBytes { sets.number(ofRepeating: $0) }))
        }
        return numbers
    }

    private static func copyLevels(
        of metadata: UnsafeRawBufferPointer, to pairs: inout [UInt8]
    ) throws(FormatError) {
        var reader = ByteReader(metadata)
        while !reader.atEnd {
            let start = reader.offset
            let name = try reader.bytes(count: reader.varintCount())
            try reader.skip(reader.varintCount())
            if levelNames.contains(where: { $0.count == name.count && $0.elementsEqual(name) }) {
                pairs += UnsafeRawBufferPointer(rebasing: metadata[start..<reader.offset])
            }
        }
    }

    /// - Parameter sets: by metadata code; empty: levels are not told apart.
    private static func cells(
        of block: BlockBuilder, _ layout: CountLayout, sets: [Int32]
    ) -> [CountCell] {
        let times = block.timestamps
        let codes = block.codes
        let ends = block.lineEnds
        var all: [CountCell] = []
        var series = [[CountCell]](repeating: [], count: Int(sets.max() ?? 0) + 1)
        var open = [(rows: Int, bytes: Int)](repeating: (0, 0), count: series.count)
        var row = 0
        var lineStart: UInt32 = 0
        for (number, run) in block.runs.enumerated() {
            let runEnd = row + run.rows
            while row < runEnd {
                let slot = layout.slot(of: times[row])
                let slotEnd = layout.bounds(of: slot).last
                while row < runEnd && times[row] <= slotEnd {
                    let set = sets.isEmpty ? 0 : Int(sets[Int(codes[row])])
                    open[set].rows += 1
                    open[set].bytes += Int(ends[row] - lineStart)
                    lineStart = ends[row]
                    row += 1
                }
                for set in open.indices where open[set].rows > 0 {
                    let cell = CountCell(
                        run: Int32(number), set: Int32(set), slot: slot, rows: open[set].rows,
                        bytes: open[set].bytes)
                    series[set].append(cell)
                    open[set] = (0, 0)
                }
            }
            for set in series.indices where !series[set].isEmpty {
                all += series[set]
                series[set].removeAll(keepingCapacity: true)
            }
        }
        return all
    }

    /// Returns the tables to store, the most detailed first.
    func finish(segmentBytes: Int, pack: ([UInt8]) -> BlockEncoder.Packed) -> [Table] {
        var room = room(segmentBytes: segmentBytes)
        func first(of layouts: [CountLayout], within bytes: Int) -> Table? {
            for layout in layouts {
                guard let blocks = tables[layout], blocks.count / Self.ratioMax < bytes else {
                    continue
                }
                let packed = pack(header(layout) + blocks)
                if packed.stored.count <= bytes { return (layout, packed) }
            }
            return nil
        }
        func size(_ table: Table?) -> Int { table?.packed.stored.count ?? 0 }

        let layouts = hasShapes ? Self.templateWidths.map(Self.templates) : []
        let shapes = first(of: layouts, within: Self.templateRoomFactor * room)
        let isDense = volumeCells > 0 && volumeCells * Self.rowsPerCellMin <= rows
        var volumes = isDense ? first(of: [Self.volumes], within: .max) : nil
        var coarse = first(of: [Self.levelVolumes], within: size(volumes) + room / 3)
        if coarse == nil {
            coarse = first(of: Self.coarseWidths.map(Self.levels), within: room)
        } else {
            room += size(volumes.take())
        }
        let fine = first(of: Self.fineWidths.map(Self.levels), within: room - size(coarse))
        return [shapes, fine, volumes, coarse].compactMap { $0 }
    }

    private func header(_ layout: CountLayout) -> [UInt8] {
        guard layout.hasLevels else { return [] }
        var out: [UInt8] = []
        out.append(varint: sets.count - 1)
        for set in 1..<sets.count { out.append(counted: sets.texts.withBytes(set) { Array($0) }) }
        return out
    }
}
