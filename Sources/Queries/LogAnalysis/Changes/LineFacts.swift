import ChangeStatistics
import LineReading
import LogEngine
import LogModel
import LogQL

/// What the sampled lines of both sides have: a pattern or error group, and values of labels, metadata and fields.
/// Each such fact has a number.
struct LineFacts {
    static let slices = FactTally.sliceCount

    struct Row {
        var time: Timestamp
        /// In `ofRows`.
        var facts: Range<Int32>
        var weight: Float
        /// The part of the weight that comes from blocks that were not read.
        var blockWeight: Float
        var block: Int32
        /// In ``LineFacts/services``.
        var service: Int32
        /// In the ``ChangeTimeline``.
        var bin: Int16
        /// Of the baseline; ``LineFacts/slices`` for the lines that are compared with it.
        var slice: Int8
        var isError: Bool

        var isBase: Bool { slice < LineFacts.slices }
    }

    struct Fact {
        /// Index into `names`.
        var name: Int32
        var kind: LineChange.Kind
        var needsJSON = false
        var needsLogfmt = false
        var rows: Int32 = 0
        /// Its value as a number; seconds if it is a duration.
        var number = Double.nan
        var isDuration = false
        /// Of a pattern, or of the level that a value names.
        var severity = Severity.normal
        var isAccessPattern = false
    }

    /// The level and service of the current row.
    private struct Origin {
        var level: Int32
        var severity: Severity?
        var service: Int32
    }

    /// A key begins with the number of the name, the kind and the number of the service.
    private static let keyPrefixBytes = 9
    private static let valueBytesMax = 200
    private static let fieldsOfLineMax = 100

    private(set) var rows: [Row] = []
    private(set) var ofRows: [Int32] = []
    private(set) var facts: [Fact] = []
    /// Of the facts of kind `number`.
    var quantiles: [Int32: (lines: [Double], base: [Double])] = [:]
    /// The names whose single values mean nothing, and the number of names that were examined for a shift.
    var measurements: Set<Int32> = []
    var numericNames = 0
    private(set) var services: LineServices
    private let patterns: [String]
    /// By side.
    private let overlaps: [PatternOverlaps]
    private var names = TextNumbers()
    /// By fact: a prefix, and its value.
    private var keys = TextNumbers()
    private var key: [UInt8] = []
    private let groups: SampledGroups
    /// By fact of an error group: its latest row, outside the baseline if it has one there.
    private var examples: [Int32: (side: Int, row: Int, time: Timestamp)] = [:]
    /// The patterns that rows of error groups have.
    private var groupedPatterns: Set<Int32> = []
    /// By name, the last row that had it.
    private var lastRows: [Int] = []

    /// - Parameter samples: the lines, and the baseline.
    init(_ samples: [LineSample], timeline: ChangeTimeline, _ context: QueryContext) throws(QueryError) {
        services = LineServices(samples)
        groups = try SampledGroups(samples, context)
        let miner = try PatternMiner(samples, context)
        patterns = miner.patterns
        overlaps = try samples.indices.map { (side) throws(QueryError) in
            try PatternOverlaps(samples[side], patterns: miner.patterns, owners: miner.numbers[side], context)
        }
        var (table, found, reserved) = (LabelNameTable(), ExtractedLabels(), 0)
        for (side, sample) in samples.enumerated() {
            let levels = sample.levels.map { level in Array(level.utf8).withUnsafeBytes { name($0) } }
            let severities = sample.levels.map(PatternSeverity.of(level:))
            // By pattern and level.
            var patternSeverities: [SIMD2<Int32>: Severity] = [:]
            for (index, row) in sample.rows.enumerated() {
                if index & 0xFF == 0 {
                    try context.check()
                    let needed = 2 * (keys.texts.memoryBytes + 48 * facts.count + 8 * ofRows.count + 40 * rows.count + table.memoryBytes)
                    try context.reserve(needed - exchange(&reserved, with: needed))
                    table.trim()
                }
                let start = ofRows.count
                let service = services.number(of: row, in: sample)
                let origin = Origin(level: levels[Int(row.level)], severity: severities[Int(row.level)], service: service)
                let number = overlaps[side].owners[index]
                // Failed requests are counted by their patterns, which name the route.
                if let group = groups.numbers[side][index], !miner.accessPatterns.contains(number) {
                    add(group: groups.keys[Int(group)], side: side, row: index, of: sample, origin)
                    groupedPatterns.insert(number)
                } else {
                    var pattern = miner.patterns[Int(number)]
                    pattern.withUTF8 { bytes in
                        let text = UnsafeRawBufferPointer(bytes)
                        let pair = SIMD2(number, row.level)
                        let severity = patternSeverities[pair] ?? PatternSeverity.of(pattern: text, level: origin.severity)
                        patternSeverities[pair] = severity
                        let fact = add(pattern: text, severity: severity, origin)
                        facts[fact].isAccessPattern = miner.accessPatterns.contains(number)
                    }
                }
                sample.withLine(row) { line in
                    let message = LineMessage(line)
                    sample.forEachLabel(of: row) { category, name, value in
                        if category == .parsed && message != nil && LineMessage.Key(name[...]) != nil { return }
                        add(category == .stream ? .label : category == .metadata ? .metadata : .field, name: name, value)
                    }
                    addFields(of: line, except: message?.text, &table, &found)
                }
                let bin = timeline.bin(of: row.time, isBase: side == 1)
                rows.append(
                    Row(
                        time: row.time, facts: Int32(start)..<Int32(ofRows.count), weight: Float(sample.weight(of: row)),
                        blockWeight: Float(sample.blockWeights[Int(row.slice)]), block: row.slice &<< 20 ^ row.block, service: service,
                        bin: Int16(bin), slice: Int8(timeline.slice(ofBin: bin)), isError: row.isError))
            }
        }
        markErrorLevels()
    }

    private mutating func markErrorLevels() {
        let levelName = Array(LineSampler.detectedLevel.utf8).withUnsafeBytes { names.known($0) }
        for number in facts.indices where facts[number].kind != .pattern && Int(facts[number].name) == levelName {
            if LineSample.isError(level: value(of: Int32(number))) { facts[number].severity = .warning }
        }
    }

    func facts(of row: Row) -> ArraySlice<Int32> { ofRows[Int(row.facts.lowerBound)..<Int(row.facts.upperBound)] }

    func name(_ number: Int32) -> String { names.texts.string(Int(number)) }

    func value(of fact: Int32) -> String {
        keys.texts.withBytes(Int(fact)) { String(decoding: $0.dropFirst(Self.keyPrefixBytes), as: UTF8.self) }
    }

    /// Replaces the digits that are the value of an error group by its pattern, and names it. Changes no other fact.
    func describeGroup(_ change: inout LineChange, of fact: Int32) {
        guard let example = examples[fact] else { return }
        change.value = patterns[Int(overlaps[example.side].owners[example.row])]
        groups.describe(&change, side: example.side, row: example.row)
    }

    /// Returns the stages that select the lines that count for the change of a pattern; none if it needs too many exclusions.
    func stages(selecting change: LineChange, of fact: Int32, _ context: QueryContext) throws(QueryError) -> [String] {
        var stages = change.stages
        if stages.isEmpty, let pattern = patterns.firstIndex(of: change.value).map(Int32.init) {
            let overlaps = overlaps[change.count < change.expected ? 1 : 0]
            guard let exclusions = try overlaps.exclusions(of: pattern, context) else { return [] }
            stages = overlaps.stages(of: pattern, excluding: exclusions)
            if groupedPatterns.contains(pattern) { stages.append(Stage.notErrors.description) }
        }
        let key = value(of: fact)
        let same = facts.indices.filter { facts[$0].kind == .pattern && value(of: Int32($0)) == key }.map { facts[$0] }
        // Only errors and warnings are counted by service.
        if let service = change.service, same.contains(where: { $0.severity != .normal && name($0.name) == change.name }) {
            let tests = ([service.value] + change.otherServices).map { "\(service.name)=\(GoQuote.quoted($0))" }
            stages.insert("| " + tests.joined(separator: " or "), at: 0)
        }
        if same.contains(where: { name($0.name) != change.name }) {
            let isDetected = Array(LineSampler.detectedLevel.utf8).withUnsafeBytes { names.known($0) } != nil
            stages.append("| \(isDetected ? LineSampler.detectedLevel : "level")=\(GoQuote.quoted(change.name))")
        }
        return stages
    }

    private mutating func addFields(
        of line: UnsafeRawBufferPointer, except message: Range<Int>?, _ table: inout LabelNameTable, _ found: inout ExtractedLabels
    ) {
        found.removeAll()
        let isJSON = line.first == UInt8(ascii: "{") && JSONParser().parse(line, names: &table, into: &found) == nil
        if let text = message ?? (isJSON ? nil : line.indices) {
            TextFields.forEach(in: UnsafeRawBufferPointer(rebasing: line[text])) { add(.field, name: $0, $1) }
        }
        if !isJSON {
            found.removeAll()
            guard line.contains(UInt8(ascii: "=")) else { return }
            _ = LogfmtParser().parse(line, names: &table, into: &found)
        }
        // The members of a printed object, such as `Order(id=7, paid=true)`, are no fields that `logfmt` selects.
        var logfmtValues: Set<Range<Int>> = []
        var parts = TextParts(line)
        while !isJSON, let pair = parts.nextPair() {
            if pair.standsAlone { logfmtValues.insert(pair.value) }
        }
        for field in found.fields.prefix(Self.fieldsOfLineMax) where field.isDecoded || field.range != message {
            if !isJSON && !logfmtValues.contains(field.source) { continue }
            table.bytes(field.name).withUnsafeBytes { name in
                if message != nil && LineMessage.Key(name[...]) != nil { return }
                guard let fact = found.withValue(field, of: line, { add(.field, name: name, $0) }) else { return }
                if isJSON { facts[fact].needsJSON = true } else { facts[fact].needsLogfmt = true }
            }
        }
    }

    private mutating func add(group: [UInt8], side: Int, row index: Int, of sample: LineSample, _ origin: Origin) {
        let row = sample.rows[index]
        let number = group.withUnsafeBytes { fact(.pattern, origin.level, $0, service: origin.service) }
        if facts[number].rows == 0 {
            facts[number].severity = max(.warning, sample.withLine(row) { PatternSeverity.of(pattern: $0, level: origin.severity) })
        }
        facts[number].rows += 1
        ofRows.append(Int32(number))
        if let known = examples[Int32(number)], known.side < side || known.time >= row.time { return }
        examples[Int32(number)] = (side, index, row.time)
    }

    /// An error that is usual in one service may be new in another, so errors and warnings are facts of their service.
    private mutating func add(pattern: UnsafeRawBufferPointer, severity: Severity, _ origin: Origin) -> Int {
        let number = fact(.pattern, origin.level, pattern, service: severity == .normal ? LineServices.none : origin.service)
        facts[number].severity = severity
        facts[number].rows += 1
        ofRows.append(Int32(number))
        return number
    }

    private mutating func name(_ text: UnsafeRawBufferPointer) -> Int32 {
        let number = names.number(text)
        if number == lastRows.count { lastRows.append(-1) }
        return Int32(number)
    }

    /// Of a name that a line has twice, the first value counts.
    @discardableResult
    private mutating func add(_ kind: LineChange.Kind, name text: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer) -> Int? {
        if value.isEmpty || value.count > Self.valueBytesMax || text.starts(with: "__".utf8) { return nil }
        let name = name(text)
        return exchange(&lastRows[Int(name)], with: rows.count) == rows.count ? nil : add(kind, name, value)
    }

    @discardableResult
    private mutating func add(_ kind: LineChange.Kind, _ name: Int32, _ value: UnsafeRawBufferPointer) -> Int {
        let number = fact(kind, name, value)
        // A label filter finds it wherever it is.
        if facts[number].kind != kind { facts[number].kind = kind == .field || facts[number].kind == .field ? .field : .metadata }
        facts[number].rows += 1
        ofRows.append(Int32(number))
        return number
    }

    private mutating func fact(
        _ kind: LineChange.Kind, _ name: Int32, _ value: UnsafeRawBufferPointer, service: Int32 = LineServices.none
    ) -> Int {
        key.removeAll(keepingCapacity: true)
        withUnsafeBytes(of: name) { key.append(contentsOf: $0) }
        key.append(kind == .pattern ? 1 : kind == .number ? 2 : 0)
        withUnsafeBytes(of: service) { key.append(contentsOf: $0) }
        key.append(contentsOf: value)
        let number = key.withUnsafeBytes { keys.number($0) }
        guard number == facts.count else { return number }
        var fact = Fact(name: name, kind: kind)
        if kind != .pattern, value.count <= 24, let first = value.first, first &- 0x30 < 10, let last = value.last {
            if last &- 0x30 < 10 {
                if case .success(let parsed) = ValueText.number(value), parsed.isFinite { fact.number = parsed }
            } else if last == UInt8(ascii: "s"), case .success(let parsed) = ValueText.duration(value) {
                (fact.number, fact.isDuration) = (Double(parsed) / 1e9, true)
            }
        }
        facts.append(fact)
        return number
    }

    /// Adds a fact of kind `number`, which no row has yet.
    mutating func addComparison(_ text: String, of name: Int32, needsJSON: Bool, needsLogfmt: Bool) -> Int32 {
        let number = Array(text.utf8).withUnsafeBytes { fact(.number, name, $0) }
        (facts[number].needsJSON, facts[number].needsLogfmt, facts[number].number) = (needsJSON, needsLogfmt, .nan)
        return Int32(number)
    }

    /// Gives rows more facts, for those that they have.
    mutating func extendRows(_ implied: (Fact, _ add: (Int32) -> Void) -> Void) {
        let old = exchange(&ofRows, with: [])
        for index in rows.indices {
            let start = ofRows.count
            for fact in old[Int(rows[index].facts.lowerBound)..<Int(rows[index].facts.upperBound)] {
                ofRows.append(fact)
                implied(facts[Int(fact)]) { added in
                    ofRows.append(added)
                    facts[Int(added)].rows += 1
                }
            }
            rows[index].facts = Int32(start)..<Int32(ofRows.count)
        }
    }
}
