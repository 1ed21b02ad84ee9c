import LogModel

/// The regular expressions that are literals in a template, compiled while it is parsed.
///
/// Patterns beyond the limits are compiled when they are used, which costs the execution steps.
struct TemplatePatterns: Sendable {
    private static let attemptsMax = 64
    private static let instructionsMax = 500_000

    private var compiled: [(pattern: [UInt8], regex: Regex2)] = []
    private var attempts = 0
    private var instructions = 0

    mutating func prepare(_ pattern: [UInt8]) {
        guard attempts < Self.attemptsMax, instructions < Self.instructionsMax, self[pattern] == nil else { return }
        attempts += 1
        let regex = try? Regex2(String(decoding: pattern, as: UTF8.self))
        if let regex { compiled.append((pattern, regex)) }
        // A rejected pattern may have been compiled up to RE2's size limit.
        instructions += regex?.programSize ?? Self.instructionsMax / 4
    }

    /// Comparing with so few is faster than hashing.
    subscript(pattern: [UInt8]) -> Regex2? {
        pattern.withUnsafeBytes { wanted in compiled.first { entry in entry.pattern.withUnsafeBytes { Bytes.equal($0, wanted) } }?.regex }
    }
}
