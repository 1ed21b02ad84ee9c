import LogColumns
import LogModel

/// The bytes of a stream table (docs/format/segment.md, "Streams"): column after column, so that equal things stand together.
enum StreamTableCodec {
    /// Times of streams are kept in milliseconds: nanoseconds would be most of the table, and stand in the blocks.
    private static let unit: Int64 = 1_000_000

    static func encode(_ table: StreamTable, _ out: inout [UInt8]) {
        let isSparse = table.names.count > 64 && table.names.count * table.count > 1 << 20
        out.append(isSparse ? 1 : 0)
        out.append(varint: table.count)
        for rows in table.rows { out.append(varint: UInt64(rows)) }
        for bytes in table.rawBytes { out.append(varint: bytes) }
        var previous: Int64 = 0
        for first in table.firsts {
            let first = first.floorDivided(by: unit)
            out.append(varint: Varint.zigzag(first - previous))
            previous = first
        }
        for (first, last) in zip(table.firsts, table.lasts) {
            out.append(varint: UInt64(last.ceilingDivided(by: unit) - first.floorDivided(by: unit)))
        }
        out.append(varint: table.names.count)
        var dense = table.dense[...]
        var rare = table.rare.sorted { ($0.name, $0.stream) < ($1.name, $1.stream) }[...]
        var entries: [Entry] = []
        for name in 0..<table.names.count {
            encodeTexts(of: name, in: table, &out)
            entries.removeAll(keepingCapacity: true)
            if let column = dense.first, column.name == name {
                dense.removeFirst()
                for stream in 0..<table.count where column.codes[stream] > 0 { entries.append((UInt32(stream), column.codes[stream])) }
            }
            while let label = rare.first, label.name == name {
                rare.removeFirst()
                entries.append((label.stream, label.code))
            }
            encodeCodes(entries, streams: table.count, isSparse: isSparse, &out)
        }
    }

    /// A stream that has a label name, and the code of its value.
    private typealias Entry = (stream: UInt32, code: UInt32)

    private static func encodeTexts(of name: Int, in table: StreamTable, _ out: inout [UInt8]) {
        out.append(varint: table.names.range(name).count)
        out.append(contentsOf: table.names.bytes[table.names.range(name)])
        let (values, numbers) = (table.values, table.valueRange(name))
        out.append(varint: numbers.count)
        let shared = numbers.map { value in
            let before = value == numbers.lowerBound ? 0..<0 : values.range(value - 1)
            var count = 0
            for (a, b) in zip(values.bytes[before], values.bytes[values.range(value)]) {
                if a != b { break }
                count += 1
            }
            return count
        }
        for count in shared { out.append(varint: count) }
        for (value, count) in zip(numbers, shared) { out.append(varint: values.range(value).count - count) }
        for (value, count) in zip(numbers, shared) { out.append(contentsOf: values.bytes[values.range(value).dropFirst(count)]) }
    }

    private static func encodeCodes(_ entries: [Entry], streams: Int, isSparse: Bool, _ out: inout [UInt8]) {
        var (next, previous) = (0, Int64(0))
        func append(_ code: UInt32) {
            out.append(varint: Varint.zigzag(Int64(code) - previous))
            previous = Int64(code)
        }
        if isSparse { out.append(varint: entries.count) }
        for entry in entries {
            if isSparse { out.append(varint: Int(entry.stream) - next) } else { for _ in next..<Int(entry.stream) { append(0) } }
            append(entry.code)
            next = Int(entry.stream) + 1
        }
        if !isSparse { for _ in next..<streams { append(0) } }
    }

    /// - Parameter memory: where the table's memory is reserved.
    static func decode(_ reader: inout ByteReader, version: UInt32, memory: Reservation? = nil) throws(FormatError) -> StreamTable {
        var (table, meter) = (StreamTable(), Meter(memory))
        let isSparse = version >= SegmentFormat.fieldsVersion ? try reader.uint8() != 0 : false
        let count = try reader.elementCount()
        // With the runs of the blocks.
        try meter.reserve(decoding: 64 * count)
        table.rows = try numbers(&reader, count, below: 1 << 32).map { UInt32($0) }
        table.rawBytes = try numbers(&reader, count, below: 1 << 62)
        table.firsts.reserveCapacity(count)
        table.lasts.reserveCapacity(count)
        for _ in 0..<count { table.firsts.append((table.firsts.last ?? 0) &+ Varint.unzigzag(try reader.varint())) }
        for stream in 0..<count {
            table.lasts.append((table.firsts[stream] &+ Int64(bitPattern: try reader.varint())).saturatingMultiply(by: unit))
            table.firsts[stream] = table.firsts[stream].saturatingMultiply(by: unit)
        }
        var entries: [Entry] = []
        entries.reserveCapacity(count)
        for name in 0..<(try reader.elementCount()) {
            try decodeTexts(&reader, into: &table, &meter)
            let values = table.valueRange(name).count
            try decodeCodes(&reader, into: &entries, streams: count, values: values, isSparse: isSparse)
            guard StreamTable.isDense(labels: entries.count, streams: count) else {
                try meter.reserve(decoding: 24 * entries.count)
                table.rare += entries.lazy.map { StreamTable.RareLabel(stream: $0.stream, name: UInt32(name), code: $0.code) }
                continue
            }
            try meter.reserve(decoding: 64 + count * (values < 256 ? 1 : 4))
            var numbers = [UInt32](repeating: 0, count: count)
            for entry in entries { numbers[Int(entry.stream)] = entry.code }
            let codes = PackedNumbers(numbers, below: values + 1)
            table.dense.append(StreamTable.DenseColumn(name: name, codes: codes, isPartial: entries.count < count))
        }
        table.rare.sort { ($0.stream, $0.name) < ($1.stream, $1.name) }
        return table
    }

    private static func decodeTexts(_ reader: inout ByteReader, into table: inout StreamTable, _ meter: inout Meter) throws(FormatError) {
        let name = try reader.string()
        table.names.append(name.utf8)
        let count = try reader.elementCount()
        let shared = try numbers(&reader, count, below: 1 << 31)
        let lengths = try numbers(&reader, count, below: 1 << 31)
        // Shared prefixes may amount to more than the file's size.
        let bytes = zip(shared, lengths).reduce(0) { $0 + $1.0 + $1.1 }
        guard table.values.bytes.count + bytes <= SegmentFormat.directoryBytesMax else {
            throw FormatError(.invalid("values of more than \(SegmentFormat.directoryBytesMax) bytes"), at: reader.offset)
        }
        try meter.reserve(decoding: name.utf8.count + 8 + bytes + 4 * count)
        if bytes > table.values.bytes.count {
            table.values.reserveCapacity(texts: table.values.count + count, bytes: table.values.bytes.count + bytes + min(bytes, 1024))
        }
        var previous = 0
        for (shared, length) in zip(shared, lengths) {
            guard shared <= previous else { throw FormatError(.invalid("a shared prefix is longer than its value"), at: reader.offset) }
            table.values.append(try reader.bytes(count: length), afterPrefixOfLast: shared)
            previous = shared + length
        }
        table.valueStarts.append(UInt32(table.values.count))
    }

    private static func decodeCodes(_ reader: inout ByteReader, into entries: inout [Entry], streams: Int, values: Int, isSparse: Bool)
        throws(FormatError)
    {
        entries.removeAll(keepingCapacity: true)
        var (stream, code) = (0, Int64(0))
        for _ in 0..<(isSparse ? try reader.elementCount() : streams) {
            let at = reader.offset
            if isSparse {
                let gap = try reader.varint()
                guard gap < streams - stream else { throw FormatError(.invalid("a label beyond the last of \(streams) streams"), at: at) }
                stream += Int(gap)
            }
            // No step is larger than a count, and most take one byte.
            code += Varint.unzigzag(UInt64(try reader.varintCount()))
            guard code >= 0 && code <= values else { throw FormatError(.invalid("value \(code) of \(values)"), at: at) }
            if code > 0 { entries.append((UInt32(stream), UInt32(code))) }
            stream += 1
        }
    }

    private static func numbers(_ reader: inout ByteReader, _ count: Int, below bound: UInt64) throws(FormatError) -> [Int] {
        var numbers: [Int] = []
        numbers.reserveCapacity(count)
        for _ in 0..<count {
            let at = reader.offset
            let number = bound <= 1 << 31 ? UInt64(try reader.varintCount()) : try reader.varint()
            guard number < bound else { throw FormatError(.invalid("number \(number) is too large"), at: at) }
            numbers.append(Int(number))
        }
        return numbers
    }
}

extension Meter {
    /// For decoders, whose errors cannot carry a ``BudgetError``: it stops the current budget, which reports the reason.
    fileprivate mutating func reserve(decoding bytes: Int) throws(FormatError) {
        do throws(BudgetError) { try reserve(bytes) } catch { throw FormatError(.unread(StorageError(stopping: error).message), at: 0) }
    }
}

extension Int64 {
    fileprivate func floorDivided(by divisor: Int64) -> Int64 {
        let (quotient, rest) = quotientAndRemainder(dividingBy: divisor)
        return rest < 0 ? quotient - 1 : quotient
    }

    fileprivate func ceilingDivided(by divisor: Int64) -> Int64 {
        let (quotient, rest) = quotientAndRemainder(dividingBy: divisor)
        return rest > 0 ? quotient + 1 : quotient
    }
}
