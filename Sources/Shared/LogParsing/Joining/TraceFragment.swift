import LineReading
import LogModel

/// Whether an entry is the rest of a stack trace that a batch has cut.
public enum TraceFragment: Sendable {
    case ruledOut
    /// Its first line may be Python's source code or a function of Go. The next lines tell.
    case possible
    /// It is source code and an exception, unless frames of another runtime follow.
    case lastLines
    case certain

    /// This level keeps a fragment out of the errors whatever words it has, and unlike `info`, out
    /// of the rules that drop chatter.
    public static let labels = [Label("detected_level", "notice"), Label("fragment", "true")]
    /// For the first part of a traceback. Otherwise each place at which a known error is cut would
    /// be announced as a new error.
    public static let unfinishedLabel = Label(
        "error_group", "a traceback that was cut between two pushes")

    static func isUnfinishedLabel(_ name: LineText, _ value: LineText) -> Bool {
        name.equals("error_group") && value.elementsEqual(unfinishedLabel.value.utf8)
    }

    /// - Parameter isFirst: no line of its writer precedes it in the batch.
    init(_ line: EntryLine, text: UnsafeRawBufferPointer, isFirst: Bool) {
        let trimmed = text[...].trimmed
        // Ruby reports an uncaught error behind its frame.
        let isFrame =
            TraceEvidence(line.role, text: text, in: .message) == .trace
            && text.end(of: "': ") == nil
        let isOmission =
            trimmed.begins("... ") && (trimmed.ends(" more") || trimmed.ends(" omitted"))
        if isFrame || isOmission || line.role == .cause && isFirst || trimmed.begins("[signal SIG")
        {
            self = .certain
        } else {
            self =
                isFirst && [.indented, .marker, .detail].contains(line.role) ? .possible : .ruledOut
        }
    }

    /// Returns what the next line makes of it.
    ///
    /// - Parameter count: the lines so far.
    func after(_ kind: TraceLine, text: UnsafeRawBufferPointer, count: Int) -> TraceFragment {
        switch self {
        case .ruledOut, .certain: return self
        case .lastLines: return kind == .frame || kind == .indented ? .ruledOut : .certain
        case .possible:
            if kind == .frame {
                return Self.isOfPython(text) || text.end(of: ".go:") != nil ? .certain : .ruledOut
            }
            if kind == .exception || kind == .qualifiedException { return .lastLines }
            return count == 1 && text[...].trimmed.first?.isOne(of: "^~") == true
                ? .possible : .ruledOut
        }
    }

    static func isOfPython(_ text: UnsafeRawBufferPointer) -> Bool {
        text[...].trimmed.begins("File \"")
    }
}
