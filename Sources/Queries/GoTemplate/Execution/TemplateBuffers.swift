import LogModel

/// The working memory of executions. A caller that keeps it from line to line saves their allocations; any template can use it.
///
/// Values hold their texts as arrays, so reuse is safe by copy-on-write: a buffer that a value still refers to is copied, not overwritten.
public struct TemplateBuffers: Sendable {
    /// Together they bound the memory that outlives an execution, which no budget counts.
    private static let textsMax = 32
    private static let keptBytesMax = 16 << 10

    var line: [UInt8] = []
    /// Values of the template's field names, empty where the label is missing.
    var slots: [[UInt8]] = []
    var stack: [TemplateValue] = []
    var arguments: [TemplateValue] = []
    var variables: [(number: Int, value: TemplateValue)] = []
    var layouts = ParsedArguments<[GoLayout.Piece]>()
    var replacements = ParsedArguments<RegexReplacement>()
    /// The results of functions; those from `usedTexts` on are free.
    private var texts: [[UInt8]] = []
    private var usedTexts = 0

    public init() {}

    /// Returns an empty buffer for the result of a function.
    mutating func takeText() -> [UInt8] {
        guard usedTexts < texts.count else { return [] }
        var text = exchange(&texts[usedTexts], with: [])
        text.removeAll(keepingCapacity: true)
        return text
    }

    /// Returns `text`, and keeps its memory for the next execution.
    mutating func keep(_ text: [UInt8]) -> [UInt8] {
        guard usedTexts < Self.textsMax, text.capacity <= Self.keptBytesMax else { return text }
        if usedTexts == texts.count { texts.append(text) } else { texts[usedTexts] = text }
        usedTexts += 1
        return text
    }

    /// Ends an execution that has filled so many slots.
    mutating func clear(slots slotCount: Int) {
        if !stack.isEmpty { stack.removeAll(keepingCapacity: true) }
        variables.removeAll(keepingCapacity: true)
        if !line.isEmpty { Self.clear(&line) }
        for slot in 0..<slotCount { Self.clear(&slots[slot]) }
        usedTexts = 0
    }

    private static func clear(_ text: inout [UInt8]) { text.removeAll(keepingCapacity: text.capacity <= keptBytesMax) }
}

/// What functions have last made of arguments that are usually literals, such as a time layout.
struct ParsedArguments<Value: Sendable>: Sendable {
    private static var countMax: Int { 8 }
    private static var keyBytesMax: Int { 512 }

    private var entries: [(first: [UInt8], second: [UInt8], value: Value)] = []

    mutating func value(for first: [UInt8], _ second: [UInt8] = [], parse: () -> Value) -> Value {
        for index in entries.indices where entries[index].first == first && entries[index].second == second { return entries[index].value }
        let value = parse()
        guard first.capacity + second.capacity <= Self.keyBytesMax else { return value }
        if entries.count == Self.countMax { entries.removeFirst() }
        entries.append((first, second, value))
        return value
    }
}
