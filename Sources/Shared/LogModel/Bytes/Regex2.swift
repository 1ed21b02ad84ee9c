import CShims

/// Why RE2 refused a pattern, in the words of Go's regexp package (`missing closing ]: `[``).
public struct RegexError: Error, Equatable, CustomStringConvertible {
    public var reason: String
    public var description: String { "error parsing regexp: " + reason }
}

/// A compiled RE2 regular expression: the syntax and the answers of Go's regexp, in linear time, on bytes.
///
/// Once the current ``Budget`` is exhausted a match may give up and find nothing, so check the budget before using results.
public final class Regex2: @unchecked Sendable {
    // Sendable: RE2 objects are immutable after construction and documented as safe for concurrent use.
    private let handle: OpaquePointer
    private let memory = Budget.reservation()
    public let pattern: String
    /// Number of capture groups.
    public let groupCount: Int
    /// Instructions of the compiled form: a short pattern (`\pL{500}`) may have very many. At most about 350,000; larger ones are refused.
    public var programSize: Int { Int(shim_re2_program_size(handle)) }

    /// Under a budget, the maximum of a text's length times the pattern's atoms, with counted repetitions expanded.
    public static let stepsMax = Int(SHIM_RE2_STEPS_MAX)

    /// Each `\p` class takes about 32 KiB and 0.2 ms to compile, which cannot be interrupted.
    static let unicodeClassesMax = 1000

    @TaskLocal private static var allowsSlowMatches = false

    /// Runs `body` without the limit of ``stepsMax``.
    public static func allowingSlowMatches<E>(_ body: () throws(E) -> Void) throws(E) {
        try $allowsSlowMatches.withValue(true) { Result(catching: body) }.get()
    }

    /// Reserves the working memory of the compiler.
    private static func admit(_ pattern: String, in scratch: Reservation) throws(RegexError) {
        var (classes, isEscaped) = (0, false)
        for byte in pattern.utf8 {
            if isEscaped && byte | 0x20 == UInt8(ascii: "p") { classes += 1 }
            isEscaped = !isEscaped && byte == UInt8(ascii: "\\")
        }
        if classes > unicodeClassesMax { throw RegexError(reason: "expression too large: more than \(unicodeClassesMax) Unicode classes") }
        let bytes = classes << 15 + 64 * pattern.utf8.count
        if bytes < 1 << 18 { return }
        do throws(BudgetError) {
            try Budget.check()
            try scratch.reserve(bytes)
        } catch {
            Budget.current?.stop(error)
            throw RegexError(reason: error.description)
        }
    }

    private static let installInterrupt: Void = shim_re2_set_interrupt { slowBytes in
        guard let budget = Budget.current, !budget.isEssential else { return false }
        if slowBytes > 0 && !allowsSlowMatches { budget.stop(.regexTooSlow(textBytes: slowBytes)) }
        return budget.failure != nil
    }

    /// - Parameter dotMatchesNewline: as with `(?s)`; Prometheus compiles what replaces labels so.
    /// - Throws: ``RegexError``.
    public init(_ pattern: String, dotMatchesNewline: Bool = false) throws(RegexError) {
        Self.installInterrupt
        let scratch = Budget.reservation()
        defer { withExtendedLifetime(scratch) {} }
        try Self.admit(pattern, in: scratch)
        var pattern = pattern
        var message = [CChar](repeating: 0, count: 512)
        let made = pattern.withUTF8 { bytes in
            shim_re2_new(bytes.baseAddress, bytes.count, dotMatchesNewline, &message, message.count)
        }
        guard let made else {
            throw RegexError(reason: String(decoding: message.prefix { $0 != 0 }.map { UInt8(bitPattern: $0) }, as: UTF8.self))
        }
        handle = made
        self.pattern = pattern
        groupCount = Int(shim_re2_groups(made))
        // The program, and the work queues of its matches.
        do throws(BudgetError) { try memory.reserve(2048 + 64 * programSize) } catch { Budget.current?.stop(error) }
    }

    deinit { shim_re2_free(handle) }

    public func matches(_ text: String) -> Bool {
        var text = text
        return text.withUTF8 { matches(UnsafeRawBufferPointer($0)) }
    }

    /// Whether the pattern matches anywhere in `bytes` (unanchored).
    public func matches(_ bytes: UnsafeRawBufferPointer) -> Bool {
        shim_re2_match(handle, bytes.baseAddress, bytes.count)
    }

    /// First match at or after `offset` and its groups as byte ranges of `bytes`: element 0 is the whole match, nil an optional group
    /// that took no part.
    public func captures(_ bytes: UnsafeRawBufferPointer, from offset: Int = 0) -> [Range<Int>?]? {
        var bounds = [Int64](repeating: -1, count: 2 * (groupCount + 1))
        guard shim_re2_captures(handle, bytes.baseAddress, bytes.count, offset, &bounds, Int32(groupCount + 1)) else { return nil }
        return (0...groupCount).map { (group: Int) -> Range<Int>? in
            let start = Int(bounds[2 * group])
            let end = Int(bounds[2 * group + 1])
            return start < 0 ? nil : start..<end
        }
    }

    /// Names of the groups by number (1-based); nil for unnamed ones.
    public func groupName(_ index: Int) -> String? {
        guard let name = shim_re2_group_name(handle, Int32(index)) else { return nil }
        return String(cString: name)
    }

    /// The number of each named group; the first one if a name is repeated.
    public var groupNumbers: [[UInt8]: Int] {
        var numbers: [[UInt8]: Int] = [:]
        for number in stride(from: groupCount, to: 0, by: -1) {
            if let name = groupName(number) { numbers[Array(name.utf8)] = number }
        }
        return numbers
    }

    /// Returns the worst-case cost of one search in a text of that length, in the unit of ``stepsMax``.
    public func steps(textBytes: Int) -> Int { Int(clamping: shim_re2_steps(handle, textBytes)) }

    /// Where the pattern first matches at or after `offset`.
    public func firstMatch(_ bytes: UnsafeRawBufferPointer, from offset: Int = 0) -> Range<Int>? {
        var bounds: [Int64] = [-1, -1]
        guard shim_re2_captures(handle, bytes.baseAddress, bytes.count, offset, &bounds, 1) else { return nil }
        return Int(bounds[0])..<Int(bounds[1])
    }
}
