import LogModel
import LogScan
import LogWAL

/// The messages of `POST /cluster/v2/rows` (docs/format/peers.md).
private enum RowMessage {
    static let requestMagic = "SIGYNASK"
    static let responseMagic = "SIGYNROW"
    static let depthMax = 64
}

extension RowRequest {
    public var bytes: [UInt8] {
        PeerMessage.encode(RowMessage.requestMagic) { out in
            out.append(string: tenant)
            out.append(place: after)
            out.append(range: demand.time)
            out += [isTail ? 1 : 0, demand.detail.rawValue, demand.limit?.isNewestFirst == true ? 1 : 0]
            out.append(varint: demand.limit?.rows ?? 0)
            out.append(varint: demand.selections.count)
            for selection in demand.selections {
                out.append(varint: selection.matchers.count)
                for matcher in selection.matchers {
                    out.append(string: matcher.name)
                    out.append(string: matcher.operation.rawValue)
                    out.append(string: matcher.value)
                }
                // Leaving a condition out only brings more entries.
                let conditions = selection.conditions.filter { $0.factors.depth < RowMessage.depthMax }
                out.append(varint: conditions.count)
                for condition in conditions {
                    out += [condition.isExact ? 1 : 0, condition.isNegative ? 1 : 0]
                    condition.factors.encode(&out)
                }
            }
        }
    }

    public init(_ bytes: [UInt8]) throws(FormatError) {
        self = try PeerMessage.decode(bytes, RowMessage.requestMagic) { reader throws(FormatError) in
            let (tenant, after, time, isTail) = (try reader.string(), try reader.place(), try reader.range(), try reader.uint8() == 1)
            guard let detail = RowDemand.Detail(rawValue: try reader.uint8()) else {
                throw FormatError(.invalid("detail"), at: reader.offset)
            }
            let (isNewestFirst, rows) = (try reader.uint8() == 1, try reader.wholeNumber())
            var demand = RowDemand(
                selections: [], in: time, detail, limit: rows > 0 ? .init(rows: rows, isNewestFirst: isNewestFirst) : nil)
            for _ in 0..<(try reader.elementCount()) {
                var selection = RowDemand.Selection([])
                for _ in 0..<(try reader.elementCount()) {
                    let name = try reader.string()
                    guard let operation = Matcher.Operation(rawValue: try reader.string()) else {
                        throw FormatError(.invalid("operation"), at: reader.offset)
                    }
                    selection.matchers.append(Matcher(name, operation, try reader.string()))
                }
                for _ in 0..<(try reader.elementCount()) {
                    let (isExact, isNegative) = (try reader.uint8() == 1, try reader.uint8() == 1)
                    selection.conditions.append(LineCondition(try LineFactors(&reader, depth: 0), isExact: isExact, isNegative: isNegative))
                }
                demand.selections.append(selection)
            }
            return RowRequest(tenant: tenant, demand: demand, after: after, isTail: isTail)
        }
    }
}

extension RowExcerpt {
    public var bytes: [UInt8] {
        PeerMessage.encode(RowMessage.responseMagic) { out in
            out.reserveCapacity(self.pieces.reduce(64) { $0 + $1.record.count + 32 })
            out.append(varint: flushedLog)
            out.append(place: end)
            let pieces = (forgottenLog.map { [Piece(log: $0, memoryBytes: 0, record: [])] } ?? []) + self.pieces
            out.append(varint: pieces.count)
            for piece in pieces {
                out.append(varint: piece.log)
                out.append(varint: piece.memoryBytes)
                out.append(counted: piece.record)
            }
        }
    }

    public init(_ bytes: [UInt8]) throws(FormatError) {
        self = try PeerMessage.decode(bytes, RowMessage.responseMagic) { reader throws(FormatError) in
            var excerpt = RowExcerpt(flushedLog: try reader.varint(), end: try reader.place())
            for _ in 0..<(try reader.elementCount()) {
                let (log, memory) = (try reader.varint(), try reader.wholeNumber())
                excerpt.pieces.append(Piece(log: log, memoryBytes: memory, record: Array(try reader.bytes(count: reader.varintCount()))))
            }
            if excerpt.pieces.first?.record.isEmpty == true { excerpt.forgottenLog = excerpt.pieces.removeFirst().log }
            return excerpt
        }
    }
}

extension LineFactors {
    fileprivate var depth: Int {
        switch self {
        case .anything, .needle: 0
        case .all(let factors), .any(let factors): 1 + (factors.lazy.map(\.depth).max() ?? 0)
        }
    }

    fileprivate func encode(_ out: inout [UInt8]) {
        switch self {
        case .anything: out.append(0)
        case .needle(let needle):
            out.append(needle.isFolded ? 2 : 1)
            out.append(counted: needle.bytes)
        case .all(let factors), .any(let factors):
            if case .all = self { out.append(3) } else { out.append(4) }
            out.append(varint: factors.count)
            for factor in factors { factor.encode(&out) }
        }
    }

    fileprivate init(_ reader: inout ByteReader, depth: Int) throws(FormatError) {
        let kind = try reader.uint8()
        let count = kind == 0 ? 1 : try reader.elementCount()
        guard kind <= 4, count > 0, depth <= RowMessage.depthMax else { throw FormatError(.invalid("line filter"), at: reader.offset) }
        switch kind {
        case 0: self = .anything
        case 1: self = .needle(LineNeedle(Array(try reader.bytes(count: count))))
        case 2: self = .needle(LineNeedle(folding: Array(try reader.bytes(count: count))))
        default:
            let factors = try (0..<count).map { _ throws(FormatError) in try LineFactors(&reader, depth: depth + 1) }
            self = kind == 3 ? .all(factors) : .any(factors)
        }
    }
}

extension [UInt8] {
    fileprivate mutating func append(place: LogPlace) {
        append(varint: place.number)
        append(varint: place.length)
    }
}

extension ByteReader {
    fileprivate mutating func place() throws(FormatError) -> LogPlace {
        LogPlace(number: try varint(), length: Int(clamping: try varint()))
    }
}
