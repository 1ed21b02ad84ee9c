import LineReading
import LogModel

/// Puts `detected_level` into the encoded metadata of entries.
///
/// Where labels or metadata name a level, it is taken as they have it (`notice`, `SEVERE`), but for those that ``LogLevel`` knows, which
/// have one spelling. Numbers and names in color codes are translated.
struct LevelMetadata {
    /// The level field with the highest precedence so far.
    private struct Named {
        var place = Int.max
        var level: LogLevel?
        /// The value, if it is no known level.
        var word = UnsafeRawBufferPointer(start: nil, count: 0)

        var isEmpty: Bool { place == .max }
    }

    let detector: LevelDetector
    /// `detected_level` and the level's name as ``MetadataCodec`` writes them, by level.
    private let encoded: [[UInt8]]
    private static let name = Array("detected_level".utf8)
    private static let severityNumber = Array("severity_number".utf8)
    /// Bytes of a level that is no ``LogLevel``. A label stands once for all its entries, what is written here stands in each.
    static let wordBytesMax = 32

    init(_ detector: LevelDetector) {
        self.detector = detector
        encoded = LogLevel.allCases.map { MetadataCodec.encode([Label("detected_level", $0.name)]) }
    }

    /// Whether a server may have added this pair.
    static func mayBeDerived(name: UnsafeRawBufferPointer, value: UnsafeRawBufferPointer) -> Bool {
        value.count <= wordBytesMax && name.elementsEqual(Self.name)
    }

    /// Gives every row its level: that of the stream's labels, else of the row's metadata, else of its line. A `detected_level`
    /// that the client sent stays.
    func add(to push: inout PushedEntries) {
        let entries = push.columns
        // Columns address 4 GiB of metadata: a push that has so many rows goes without.
        let pairBytesMax = Self.name.count + Self.wordBytesMax + 2
        guard entries.metadata.count + entries.count * pairBytesMax <= Int(UInt32.max) else { return }
        var metadata: [UInt8] = []
        var ends: [UInt32] = []
        ends.reserveCapacity(entries.count)
        metadata.reserveCapacity(entries.metadata.count + entries.count * 24)
        entries.lines.withUnsafeBytes { lines in
            entries.metadata.withUnsafeBytes { old in
                var levels = RecentLines<LogLevel>(masking: .digitsAndLetters)
                for stream in push.streams {
                    let labelled = pair(for: stream.labels)
                    for row in stream.rows {
                        let line = UnsafeRawBufferPointer(rebasing: lines[entries.lineRange(row)])
                        let range = entries.metadataRange(row)
                        if range.isEmpty {
                            metadata += labelled ?? encoded[Int(level(of: line, &levels).rawValue)]
                        } else {
                            let pairs = UnsafeRawBufferPointer(rebasing: old[range])
                            append(pairs, line: line, labelled: labelled, &levels, to: &metadata)
                        }
                        ends.append(UInt32(truncatingIfNeeded: metadata.count))
                    }
                }
            }
        }
        push.setMetadata(metadata, ends: ends)
    }

    private func level(of line: UnsafeRawBufferPointer, _ levels: inout RecentLines<LogLevel>) -> LogLevel {
        levels.value(of: line) { detector.level(of: line) }
    }

    /// Our pair for all entries of a stream whose labels name the level.
    private func pair(for labels: Labels) -> [UInt8]? {
        var best = Named()
        var pair: [UInt8] = []
        func visit(name: UnsafeRawBufferPointer, value: UnsafeRawBufferPointer) {
            guard let rank = detector.fields.rank(name), detector.fields.all[rank].role == .level else { return }
            let previous = best.place
            consider(value, rank: rank, &best)
            guard best.place < previous else { return }
            pair.removeAll()
            append(best, else: nil, to: &pair)
        }
        labels.forEach(visit)
        return best.isEmpty ? nil : pair
    }

    private func consider(_ value: UnsafeRawBufferPointer, rank: Int, _ best: inout Named) {
        let fields = detector.fields.all
        let isNumber = LogLevel.isNumber(value)
        let place = isNumber ? rank + fields.count : rank
        guard place < best.place else { return }
        let isTranslated = isNumber || !fields[rank].keepsWords || value.first == ColorCode.escape
        let level = isTranslated ? LogLevel.value(value, scale: fields[rank].scale) : LogLevel.named(value)
        guard level != nil || fields[rank].keepsWords else { return }
        best = Named(place: place, level: level, word: value)
    }

    /// - Parameter labelled: our pair, where the stream's labels name the level.
    private func append(
        _ pairs: UnsafeRawBufferPointer, line: UnsafeRawBufferPointer, labelled: [UInt8]?,
        _ levels: inout RecentLines<LogLevel>, to out: inout [UInt8]
    ) {
        var named = Named()
        var status: LogLevel?
        var numbered: LogLevel?
        /// Where our pair belongs: names are sorted.
        var place = pairs.count..<pairs.count
        var ours = labelled
        var reader = ByteReader(pairs)
        while !reader.atEnd {
            let start = reader.offset
            guard let name = try? reader.bytes(count: reader.varintCount()), let value = try? reader.bytes(count: reader.varintCount())
            else { break }
            if name.count == Self.name.count && name.elementsEqual(Self.name) {
                guard let level = LogLevel.named(value) else { return out.append(contentsOf: pairs) }
                place = start..<reader.offset
                ours = encoded[Int(level.rawValue)]
                break
            }
            if place.lowerBound == pairs.count && Self.name.lexicographicallyPrecedes(name) { place = start..<start }
            guard labelled == nil else { continue }
            if let rank = detector.fields.rank(name) {
                switch detector.fields.all[rank].role {
                case .level: consider(value, rank: rank, &named)
                case .status: status = status ?? LogLevel.status(ofField: value)
                case .wrappedLine: break
                }
            } else if name.count == Self.severityNumber.count && name.elementsEqual(Self.severityNumber) {
                numbered = Self.level(severityNumber: value)
            }
        }
        out.append(contentsOf: UnsafeRawBufferPointer(rebasing: pairs[..<place.lowerBound]))
        if let ours {
            out += ours
        } else if !named.isEmpty {
            append(named, else: numbered, to: &out)
        } else {
            let level = numbered ?? status.map { detector.level(of: line, status: $0) } ?? level(of: line, &levels)
            out += encoded[Int(level.rawValue)]
        }
        out.append(contentsOf: UnsafeRawBufferPointer(rebasing: pairs[place.upperBound...]))
    }

    /// Our pair for a level that labels or metadata name.
    ///
    /// - Parameter numbered: what counts where the word is no level that we know.
    private func append(_ named: Named, else numbered: LogLevel?, to out: inout [UInt8]) {
        let word = named.word
        if let level = named.level ?? numbered {
            out += encoded[Int(level.rawValue)]
        } else if word.count > Self.wordBytesMax {
            out += encoded[Int(LogLevel.unknown.rawValue)]
        } else {
            // Both lengths are below 128: a varint of one byte.
            out.append(UInt8(Self.name.count))
            out += Self.name
            out.append(UInt8(word.count))
            out.append(contentsOf: word)
        }
    }

    /// OpenTelemetry's numbers, four to a level.
    private static func level(severityNumber digits: UnsafeRawBufferPointer) -> LogLevel? {
        guard digits.count <= 2, digits.allSatisfy({ $0 &- 0x30 < 10 }) else { return nil }
        switch digits.reduce(0, { $0 * 10 + Int($1 - 0x30) }) {
        case 1...4: return .trace
        case 5...8: return .debug
        case 9...12: return .info
        case 13...16: return .warn
        case 17...20: return .error
        case 21...24: return .fatal
        default: return nil
        }
    }
}
