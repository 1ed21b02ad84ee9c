import LogCatalog
import LogColumns
import LogModel
import LogScan

/// The stored forms (docs/format/summary.md, outcome-summary.md and error-index.md).
extension DerivedObject {
    /// The maximum size of a decompressed summary.
    private static let summaryBytesMax = 64 << 20
    private static let magic = Array("SIGYNSUM".utf8)
    private static let version: UInt32 = 1

    private var summaryIdentity: [UInt8] {
        if case .labelSummary = kind { Self.identity(records) } else { Array(name.utf8) }
    }

    public func encode(_ contents: Contents) -> [UInt8] {
        var body: [UInt8] = []
        switch contents {
        case .errorIndex(let index): return ErrorIndexObject.encode(index, of: records[0])
        case .omitted where kind == .errorIndex: return ErrorIndexObject.encode(nil, of: records[0])
        case .omitted: break
        case .outcomeSummary(let summary):
            OutcomeSummaryObject.encode(summary, of: records[0], &body)
        case .errorSummary(let summary): summary.encode(&body)
        case .labelSummary(let table, let periods):
            StreamTableCodec.encode(table, &body)
            periods?.encode(&body)
        }
        var raw: [UInt8] = []
        raw.append(counted: summaryIdentity)
        if raw.count + body.count <= Self.summaryBytesMax { raw += body }
        let level = kind == .outcomeSummary ? OutcomeSummaryObject.compressionLevel : 3
        let packed = Zstd().compress(raw, level: level)
        var out = Self.magic
        out.append(uint32: Self.version)
        out.append(uint32: UInt32(raw.count))
        out.append(uint32: CRC32C.checksum(packed))
        return out + packed
    }

    public func decode(_ bytes: [UInt8], memory: Reservation) throws -> Contents {
        if kind == .errorIndex {
            let index = try ErrorIndexObject.decode(bytes, of: records[0], memory: memory)
            return index.map(Contents.errorIndex) ?? .omitted
        }
        return try Self.decompress(bytes, memory: memory).withUnsafeBytes { buffer in
            var reader = ByteReader(buffer)
            guard try reader.bytes(count: reader.varintCount()).elementsEqual(summaryIdentity)
            else { throw FormatError(.invalid("a summary of other segments"), at: 0) }
            if reader.atEnd { return .omitted }
            if kind == .outcomeSummary {
                return .outcomeSummary(
                    try OutcomeSummaryObject.decode(&reader, of: records[0], memory: memory))
            }
            if case .errorSummary = kind { return .errorSummary(try ErrorSummary(&reader)) }
            let table = try StreamTableCodec.decode(
                &reader, version: SegmentFormat.fieldsVersion, memory: memory)
            if reader.atEnd { return .labelSummary(table, nil) }
            return .labelSummary(
                table, try StreamPeriods(&reader, streams: table.count, memory: memory))
        }
    }

    private static func decompress(_ bytes: [UInt8], memory: Reservation) throws -> [UInt8] {
        guard bytes.starts(with: magic) else { throw FormatError(.badMagic, at: 0) }
        return try bytes.withUnsafeBytes { buffer in
            var reader = ByteReader(buffer)
            try reader.skip(magic.count)
            let version = try reader.uint32()
            let count = Int(try reader.uint32())
            let stored = try reader.uint32()
            guard version == Self.version else {
                throw FormatError(.unknownVersion(Int(version)), at: magic.count)
            }
            let packed = try reader.bytes(count: reader.left)
            let computed = CRC32C.checksum(packed)
            guard stored == computed, count <= summaryBytesMax else {
                throw FormatError(.badChecksum(stored: stored, computed: computed), at: 16)
            }
            try memory.reserve(count)
            var raw = [UInt8](repeating: 0, count: count)
            try raw.withUnsafeMutableBytes { try Zstd().decompress(packed, into: $0, offset: 20) }
            return raw
        }
    }
}

extension ErrorSummary {
    fileprivate func encode(_ out: inout [UInt8]) {
        out.append(varint: streams.count)
        for labels in streams { out.append(counted: labels.encoded) }
        out.append(varint: texts.count)
        for text in texts { out.append(string: text) }
        out.append(varint: entries.count)
        for (kind, first, last) in entries {
            for number in [kind.stream, kind.fingerprint, kind.version] {
                out.append(varint: number)
            }
            out.append(uint64: kind.variant)
            out.append(int64: first)
            out.append(int64: last)
        }
        for title in titles { out.append(varint: title) }
    }

    fileprivate init(_ reader: inout ByteReader) throws(FormatError) {
        self.init()
        for _ in 0..<(try reader.elementCount()) {
            streams.append(Labels(encodedUnchecked: try reader.encodedLabels()))
        }
        for _ in 0..<(try reader.elementCount()) { texts.append(try reader.string()) }
        for _ in 0..<(try reader.elementCount()) {
            let kind = try Kind(
                stream: reader.wholeNumber(), fingerprint: reader.wholeNumber(),
                version: reader.wholeNumber(), variant: reader.uint64())
            guard kind.stream < streams.count, max(kind.fingerprint, kind.version) < texts.count
            else { throw FormatError(.invalid("an entry of the error summary"), at: reader.offset) }
            entries.append((kind, try reader.int64(), try reader.int64()))
        }
        for _ in entries where !reader.atEnd || !titles.isEmpty {
            let title = try reader.wholeNumber()
            guard title < texts.count else {
                throw FormatError(.invalid("a title of the error summary"), at: reader.offset)
            }
            titles.append(title)
        }
    }
}
