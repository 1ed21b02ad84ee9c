import LineReading
import LokiAPI

extension TraceLine {
    /// Returns the line's role, and corrects the header's level for it. A line with a timestamp or
    /// fields is `other`.
    static func classify(_ line: UnsafeRawBufferPointer, _ header: inout LineHeader) -> TraceLine {
        guard header.time == nil, header.syntax == .text else { return .other }
        let kind = TraceLine(line)
        switch kind {
        // Go's `panic: …` has the level of any other crash.
        case .crash: header.level = nil
        case .warning: header.level = .warn
        case .possibleHeader: header.level = header.level ?? .error
        case .indented where header.level != nil: return .other
        case .other where header.level == nil:
            header.level = LevelDetector.headerLevel(of: line)
            if header.level != nil { return .possibleHeader }
        default: break
        }
        return kind
    }
}
