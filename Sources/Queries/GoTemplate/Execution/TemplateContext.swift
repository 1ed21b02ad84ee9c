import LogModel

/// The input of one execution, and the work that it has done.
///
/// Work is counted in steps: about one for a node of the template, for 32 bytes that are produced, or for 256 that are only scanned.
public struct TemplateContext {
    /// The maximum length of one string.
    public static let bytesMax = 1 << 20
    @inlinable public static var bytesPerStep: Int { 32 }

    /// The worst-case cost of searches, in the unit of `Regex2.stepsMax`, that may accumulate before the CPU clock is read.
    private static let unmeasuredRegexStepsMax = 1 << 18
    private static let regexNanosecondsPerStep: Int64 = 2500
    private static let recentPatternsMax = 8
    private static let compileSteps = 200

    let program: TemplateProgram
    /// The state that the caller has passed for its own functions.
    public let host: AnyObject?
    var buffers = TemplateBuffers()
    var timestamp: Timestamp = 0
    /// All labels, sorted by name; only filled where the template reads them.
    var labels: [TemplateValue.Member] = []
    private(set) var steps = 0

    private let stepsMax: Int
    private var recentPatterns: [(text: [UInt8], regex: Regex2)] = []
    private var unmeasuredRegexSteps = 0
    /// The CPU time up to which regular expressions have been charged.
    private var regexClock: Int64?

    init(program: TemplateProgram, host: AnyObject? = nil) {
        (self.program, self.host, stepsMax) = (program, host, program.dialect.stepsMax)
    }

    /// Returns the value of a key in any kind of map; nil if `map` is not one.
    mutating func value(of name: [UInt8], in map: TemplateValue) throws(TemplateFunction.Failure) -> TemplateValue? {
        switch map {
        case .map(let members): return TemplateValue.value(of: name, in: members) ?? .null
        case .labels:
            return program.fieldSlots[name].map { .text(buffers.slots[$0]) } ?? TemplateValue.value(of: name, in: labels) ?? .text([])
        case .labelSet(let labels):
            try spend(reading: map)
            return .text(labels.labelValue(of: String(decoding: name, as: UTF8.self)))
        case .null, .bool, .integer, .float, .text, .time, .location, .list, .record: return nil
        }
    }

    /// Returns the members of any kind of map, sorted by name; nil if `map` is not one.
    mutating func members(of map: TemplateValue) throws(TemplateFunction.Failure) -> [TemplateValue.Member]? {
        switch map {
        case .map(let members): return members
        case .labels: return labels
        case .labelSet(let labels):
            try spend(labels.count + labels.encoded.count / 256)
            return TemplateValue.members(of: labels)
        case .null, .bool, .integer, .float, .text, .time, .location, .list, .record: return nil
        }
    }

    // MARK: steps

    /// - Throws: when the execution has used up its steps.
    public mutating func spend(_ count: Int) throws(TemplateFunction.Failure) {
        steps += min(max(0, count), stepsMax + 1)
        if steps > stepsMax { throw TemplateFunction.Failure("template takes too long: more than \(stepsMax) steps") }
    }

    /// Pays for one pass over a value, as a function makes over its arguments.
    mutating func spend(reading value: TemplateValue) throws(TemplateFunction.Failure) {
        switch value {
        case .text(let bytes): try spend(bytes.count / 256)
        case .labelSet(let labels): try spend(labels.encoded.count / 256)
        case .null, .bool, .integer, .float, .time, .location, .list, .map, .labels, .record: break
        }
    }

    /// Pays for parsing strings as numbers, durations or times, which is slower than scanning them.
    public mutating func spend(parsing values: [TemplateValue]) throws(TemplateFunction.Failure) {
        for case .text(let bytes) in values { try spend(bytes.count / 8) }
    }

    /// Pays for a copy of a part of a text, and returns it.
    mutating func copy(_ part: ArraySlice<UInt8>) throws(TemplateFunction.Failure) -> [UInt8] {
        try spend(part.count / Self.bytesPerStep)
        return text { $0.append(contentsOf: part) }
    }

    /// Returns what `write` appends to a reused buffer.
    mutating func text(_ write: (inout [UInt8]) -> Void) -> [UInt8] {
        var out = buffers.takeText()
        write(&out)
        return buffers.keep(out)
    }

    /// Checks and pays for a string of `count` bytes before it is made, or appended to one of `length` bytes.
    public mutating func spend(bytes count: Int, after length: Int = 0) throws(TemplateFunction.Failure) {
        guard count <= Self.bytesMax - length else { throw TemplateFunction.Failure(bytesMax: Self.bytesMax) }
        try spend(1 + count / Self.bytesPerStep)
    }

    /// Pays for a new list or map that holds `values`, and limits its depth: values are printed and released by recursion.
    public mutating func spend(nesting values: some Sequence<TemplateValue>, depth: Int = 1) throws(TemplateFunction.Failure) {
        guard depth <= JSONReader.depthMax else {
            throw TemplateFunction.Failure("value nests too deeply: more than \(JSONReader.depthMax) levels")
        }
        for value in values {
            try spend(1)
            if case .map(let members) = value { try spend(nesting: members.lazy.map(\.value), depth: depth + 1) }
            if case .list(let list) = value, list.typeName == TemplateList.anyTypeName { try spend(nesting: list, depth: depth + 1) }
        }
    }

    // MARK: regular expressions

    mutating func regex(_ pattern: [UInt8]) throws(TemplateFunction.Failure) -> Regex2 {
        if let known = program.patterns[pattern] ?? recentPatterns.last(where: { $0.text == pattern })?.regex { return known }
        try spend(Self.compileSteps + pattern.count)
        // A Unicode class takes as long to compile as hundreds of other bytes.
        let estimate = pattern.contains(UInt8(ascii: "\\")) ? pattern.count << 14 : 0
        let result = try measured(estimate: estimate) {
            Result { () throws(RegexError) in try Regex2(String(decoding: pattern, as: UTF8.self)) }
        }
        switch result {
        case .failure(let error): throw TemplateFunction.Failure(error.description)
        case .success(let regex):
            try spend(regex.programSize / 10)
            if recentPatterns.count == Self.recentPatternsMax { recentPatterns.removeFirst() }
            recentPatterns.append((pattern, regex))
            return regex
        }
    }

    /// Runs and pays for one search of `regex` in a text of that length.
    mutating func search<Found>(_ regex: Regex2, textBytes: Int, _ body: () -> Found) throws(TemplateFunction.Failure) -> Found {
        // RE2's slowest engine copies all groups for each state.
        let estimate = regex.steps(textBytes: textBytes) * (1 + regex.groupCount / 16)
        guard estimate <= program.dialect.regexStepsMax else {
            throw TemplateFunction.Failure("regular expression is too complex for a string of \(textBytes) bytes")
        }
        try spend(1 + regex.groupCount / 8)
        return try measured(estimate: estimate, body)
    }

    /// Charges the CPU time of regular expressions once it can be significant.
    ///
    /// Their cost cannot be computed: a search usually ends at its match, but `a*b|a` reads all of `aaa…` for every match. Charging the
    /// worst case would reject ordinary replacements in long lines.
    private mutating func measured<Value>(estimate: Int, _ body: () -> Value) throws(TemplateFunction.Failure) -> Value {
        unmeasuredRegexSteps += estimate
        guard unmeasuredRegexSteps > Self.unmeasuredRegexStepsMax else { return body() }
        let start = regexClock ?? WallClock.threadCPUTime
        let value = body()
        let elapsedSteps = (WallClock.threadCPUTime - start) / Self.regexNanosecondsPerStep
        (regexClock, unmeasuredRegexSteps) = (start + elapsedSteps * Self.regexNanosecondsPerStep, 0)
        try spend(Int(elapsedSteps))
        return value
    }
}
