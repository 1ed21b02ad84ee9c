import ChangeStatistics

/// Judges lines by their level, and by their text: exceptions and panics are often printed without a level.
enum PatternSeverity {
    private static let crashWords = ["Traceback", "panic", "segfault", "SIGSEGV", "OOMKilled"].map { Array($0.utf8) }
    /// Class names end in these.
    private static let exceptionEndings = ["Exception", "Error"].map { Array($0.utf8) }
    private static let troubleWords = ShortWords(
        "error errors fail fails failed failure timeout refused denied unable cannot invalid expired aborted killed", ignoresCase: true)

    /// Returns nil for lines without a known level.
    static func of(level: String) -> Severity? {
        if LineSample.isError(level: level) { return ["error", "err"].contains(level.lowercased()) ? .error : .fatal }
        if ["warn", "warning"].contains(level.lowercased()) { return .warning }
        return ["trace", "debug", "info", "notice"].contains(level.lowercased()) ? .normal : nil
    }

    static func of(pattern: UnsafeRawBufferPointer, level: Severity?) -> Severity {
        if let level, level >= .error { return level }
        var severity = level ?? .normal
        var start = 0
        for end in 0...pattern.count where end == pattern.count || (pattern[end] | 0x20) &- 0x61 >= 26 {
            let word = UnsafeRawBufferPointer(rebasing: pattern[start..<end])
            start = end + 1
            // A class in a stack frame is followed by its method or file type.
            if word.count < 4 || end + 1 < pattern.count && pattern[end] == UInt8(ascii: ".") && pattern[end + 1] != 0x20 { continue }
            let isException = exceptionEndings.contains { word.count > $0.count && word.suffix($0.count).elementsEqual($0) }
            if isException || crashWords.contains(where: word.elementsEqual) { return level == nil ? .error : .warning }
            if troubleWords.contains(word) || word.elementsEqual(exceptionEndings[0]) { severity = .warning }
        }
        return severity
    }
}
