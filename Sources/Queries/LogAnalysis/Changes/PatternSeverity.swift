import ChangeStatistics
import LineReading
import LogModel
import LogQL

/// Judges lines by their level, and by their text: exceptions and panics are often printed without
/// a level.
enum PatternSeverity {
    private static let crash = try? Regex2(ErrorWords.crash)
    private static let error = try? Regex2(ErrorWords.any)
    /// Other words that make a line more remarkable than one without them.
    private static let troubleWords = ShortWords(
        "error errors fail fails failed failure timeout refused denied unable cannot invalid expired aborted killed",
        ignoresCase: true)

    /// Returns nil for lines without a known level.
    static func of(level: String) -> Severity? {
        if LineSample.isError(level: level) {
            return ["error", "err", "eror", "severe"].contains(level.lowercased()) ? .error : .fatal
        }
        if ["warn", "warning"].contains(level.lowercased()) { return .warning }
        return ErrorLevels.never.contains(level.lowercased()) ? .normal : nil
    }

    /// Decides as the stage `errors` does for a line without metadata.
    static func isError(line: UnsafeRawBufferPointer, level: Severity?) -> Bool {
        let isReported = reportsError(line, level: level)
        guard isReported || FailureCues.mayFail(line: line) else { return false }
        var outcomes = OutcomeReader()
        return outcomes.read(line)?.isError(isBare: outcomes.isBare)
            ?? (isReported && !HarmlessErrors.contains(line))
    }

    private static func reportsError(_ text: UnsafeRawBufferPointer, level: Severity?) -> Bool {
        if let level, level != .warning { return level >= .error }
        return error?.matches(text) == true
    }

    /// Also considers the exception that the reader has found, which may come from metadata.
    static func isError(line: UnsafeRawBufferPointer, _ reader: EntryReader, level: Severity?)
        -> Bool
    {
        if isError(line: line, level: level) { return true }
        return !reader.exception.isEmpty
            && reader.headline.withUnsafeBytes { reportsError($0, level: level) }
            && !HarmlessErrors.contains(line)
    }

    static func of(pattern: UnsafeRawBufferPointer, level: Severity?) -> Severity {
        if let level, level >= .error { return level }
        if crash?.matches(pattern) == true { return level == nil ? .error : .warning }
        let words = pattern.split { !($0 | 0x20).isLowercase }
        if error?.matches(pattern) == true { return .warning }
        if words.contains(where: { troubleWords.contains($0.buffer) }) { return .warning }
        return level ?? .normal
    }
}
