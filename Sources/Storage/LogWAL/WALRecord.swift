import CShims
import LogModel

/// One push as it stands in the log: all of it or nothing comes back.
public struct WALRecord: Equatable, Sendable {
    public var tenant: String
    public var entries: PushedEntries

    /// lz4 looks less closely: a sixth less time for 7 % more bytes.
    private static let acceleration: Int32 = 8

    /// The framed record, ready to be appended.
    public func encoded(_ scratch: Scratch = Scratch()) -> [UInt8] {
        defer { scratch.shrink() }
        scratch.column.removeAll(keepingCapacity: true)
        scratch.column.append(string: tenant)
        scratch.column.append(varint: entries.streams.count)
        let sent = SentLines.worthKeeping(of: entries)
        for stream in entries.streams { Self.encode(stream, of: entries.columns, sent, &scratch.column) }
        return Self.frame(scratch, sent)
    }

    private static func encode(_ stream: PushedEntries.Stream, of entries: EntryColumns, _ sent: PackedLines?, _ out: inout [UInt8]) {
        let rows = stream.rows
        out.append(varint: stream.labels.count)
        out.append(contentsOf: stream.labels.encoded)
        out.append(varint: rows.count)
        var previous: Timestamp = 0
        for time in entries.timestamps[rows] {
            out.append(varint: Varint.zigzag(time &- previous))
            previous = time
        }
        let lines = entries.lineRange(rows.lowerBound).lowerBound..<Int(entries.lineEnds[rows.upperBound - 1])
        appendLengths(entries.lineEnds[rows], from: lines.lowerBound, &out)
        if let sent { SentLines.appendGaps(sent, of: entries, rows: rows, to: &out) } else { out.append(contentsOf: entries.lines[lines]) }
        let metadata = entries.metadataRange(rows.lowerBound).lowerBound..<entries.metadataRange(rows.upperBound - 1).upperBound
        out.append(metadata.isEmpty ? 0 : 1)
        if !metadata.isEmpty {
            appendLengths(entries.metadataEnds[rows], from: metadata.lowerBound, &out)
            out.append(contentsOf: entries.metadata[metadata])
        }
    }

    private static func appendLengths(_ ends: ArraySlice<UInt32>, from start: Int, _ out: inout [UInt8]) {
        var previous = UInt32(start)
        for end in ends {
            out.append(varint: UInt64(end - previous))
            previous = end
        }
    }

    private static func frame(_ scratch: Scratch, _ sent: PackedLines?) -> [UInt8] {
        let raw = scratch.column.count
        let packed = lz4(scratch)
        var record: [UInt8] = []
        record.reserveCapacity(WALFormat.recordHeaderBytes + (sent?.block.count ?? 0) + (packed ?? raw) + 32)
        record.append(uint32: WALFormat.recordMagic)
        record.append(uint32: 0)
        record.append(uint32: 0)
        if let sent {
            record.append(WALFormat.Codec.linesAsSent.rawValue)
            record.append(counted: sent.block)
        }
        if let packed {
            record.append(WALFormat.Codec.lz4.rawValue)
            record.append(varint: raw)
            record.append(contentsOf: scratch.stored[..<packed])
        } else {
            record.append(WALFormat.Codec.plain.rawValue)
            record.append(contentsOf: scratch.column)
        }
        let length = UInt32(record.count - WALFormat.recordHeaderBytes)
        withUnsafeBytes(of: length.littleEndian) { record.replaceSubrange(4..<8, with: $0) }
        let checksum = checksum(length: length, payload: record[WALFormat.recordHeaderBytes...])
        withUnsafeBytes(of: checksum.littleEndian) { record.replaceSubrange(8..<12, with: $0) }
        return record
    }

    static func checksum(length: UInt32, payload: ArraySlice<UInt8>) -> UInt32 {
        let seed = withUnsafeBytes(of: length.littleEndian) { CRC32C.checksum($0) }
        return payload.withUnsafeBytes { CRC32C.checksum($0, seed: seed) }
    }

    /// Packs the scratch's column into its stored bytes and tells how many they are; nil where packing gains nothing worth the time.
    private static func lz4(_ scratch: Scratch) -> Int? {
        let raw = scratch.column.count
        guard raw >= 512 && raw < 1 << 30 else { return nil }
        let bound = Int(LZ4_compressBound(Int32(raw)))
        if scratch.stored.count < bound { scratch.stored = [UInt8](repeating: 0, count: bound) }
        let packed = scratch.column.withUnsafeBytes { source in
            scratch.stored.withUnsafeMutableBytes { target in
                Int(
                    LZ4_compress_fast(
                        source.baseAddress?.assumingMemoryBound(to: CChar.self), target.baseAddress?.assumingMemoryBound(to: CChar.self),
                        Int32(raw), Int32(bound), acceleration))
            }
        }
        return packed == 0 || packed > raw - raw / 16 ? nil : packed
    }

    /// - Parameter payload: what stands behind the record header, checked already.
    init(payload: ArraySlice<UInt8>) throws(FormatError) {
        self = try payload.withBytes { (bytes) throws(FormatError) in try Self.decode(payload: bytes, nil) }
    }

    private static func decode(payload: UnsafeRawBufferPointer, _ sent: SentLines?) throws(FormatError) -> WALRecord {
        let rest = UnsafeRawBufferPointer(rebasing: payload.dropFirst())
        switch payload.first.flatMap({ WALFormat.Codec(rawValue: $0) }) {
        case .plain: return try decode(rest, sent)
        case .lz4: return try unpack(rest).withBytes { (bytes) throws(FormatError) in try decode(bytes, sent) }
        case .linesAsSent where sent == nil:
            var reader = ByteReader(rest)
            let lines = try SentLines(reader.bytes(count: reader.varintCount()))
            return try decode(payload: reader.bytes(count: reader.left), lines)
        case .linesAsSent, nil: throw FormatError(.invalid("unknown codec of a record"), at: 0)
        }
    }

    public init(tenant: String, entries: PushedEntries) {
        self.tenant = tenant
        self.entries = entries
    }

    private static func unpack(_ bytes: UnsafeRawBufferPointer) throws(FormatError) -> [UInt8] {
        var reader = ByteReader(bytes)
        let count = try reader.varintCount()
        guard count <= WALFormat.payloadBytesMax else { throw FormatError(.invalid("a record of \(count) bytes"), at: 1) }
        let packed = try reader.bytes(count: reader.left)
        let body = [UInt8](unsafeUninitializedCapacity: max(count, 1)) { buffer, used in
            let got = LZ4_decompress_safe(
                packed.baseAddress?.assumingMemoryBound(to: CChar.self),
                UnsafeMutableRawPointer(buffer.baseAddress!).assumingMemoryBound(to: CChar.self), Int32(packed.count), Int32(count))
            used = max(0, Int(got))
        }
        guard body.count == count else { throw FormatError(.invalid("lz4 block of a record"), at: 1) }
        return body
    }

    private static func decode(_ bytes: UnsafeRawBufferPointer, _ sent: SentLines?) throws(FormatError) -> WALRecord {
        var sent = sent
        var reader = ByteReader(bytes)
        var record = WALRecord(tenant: try reader.string(), entries: PushedEntries())
        for _ in 0..<(try reader.boundedCount()) {
            var pairs: [Label] = []
            for _ in 0..<(try reader.boundedCount()) { pairs.append(Label(try reader.string(), try reader.string())) }
            var entries = EntryColumns()
            let rows = try reader.boundedCount()
            entries.timestamps.reserveCapacity(rows)
            var time: Timestamp = 0
            for _ in 0..<rows {
                time = time &+ Varint.unzigzag(try reader.varint())
                entries.timestamps.append(time)
            }
            entries.lineEnds = try ends(&reader, rows)
            if sent == nil { entries.lines = [UInt8](try reader.bytes(count: Int(entries.lineEnds.last ?? 0))) }
            try sent?.read(&reader, into: &entries)
            if try reader.uint8() != 0 {
                entries.metadataEnds = try ends(&reader, rows)
                entries.metadata = [UInt8](try reader.bytes(count: Int(entries.metadataEnds.last ?? 0)))
            }
            record.entries.append(Labels(pairs), entries, rows: 0..<rows)
        }
        guard reader.atEnd else { throw FormatError(.invalid("\(reader.left) bytes after the record"), at: reader.offset) }
        return record
    }

    private static func ends(_ reader: inout ByteReader, _ rows: Int) throws(FormatError) -> [UInt32] {
        var ends: [UInt32] = []
        ends.reserveCapacity(rows)
        var end = 0
        for _ in 0..<rows {
            let at = reader.offset
            end += try reader.varintCount()
            guard end <= WALFormat.payloadBytesMax else { throw FormatError(.invalid("lines of \(end) bytes"), at: at) }
            ends.append(UInt32(end))
        }
        return ends
    }
}

extension ByteReader {
    /// How many elements follow; each takes at least a byte, so a lie is seen before anything is reserved.
    fileprivate mutating func boundedCount() throws(FormatError) -> Int {
        let at = offset
        let count = try varintCount()
        guard count <= left else { throw FormatError(.truncated(needed: count, left: left), at: at) }
        return count
    }
}
