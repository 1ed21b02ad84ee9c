/// How long a last line without a newline waits for its rest.
///
/// A program that buffers its output stops in the middle of a line, often for minutes. Sent in two
/// parts, that line would lose its outcome, and a mask would miss a secret at the cut.
enum PartialLineWait {
    static let withoutWriterSeconds = 5.0
    static let inDoubtSeconds = 60.0
    static let withWriterSeconds = 3600.0

    /// - Parameter writers: called only once the shortest wait has passed.
    static func hasPassed(idleSeconds: Double, hasMasks: Bool, writers: () -> FileWriters) -> Bool {
        if idleSeconds < (hasMasks ? inDoubtSeconds : withoutWriterSeconds) { return false }
        return switch writers() {
        case .absent: true
        case .unknown: idleSeconds >= inDoubtSeconds
        case .present: idleSeconds >= withWriterSeconds
        }
    }
}
