import LogModel

/// A frame with its file and line. The ranges are those of the trace.
struct LocatedFrame: Sendable {
    enum Owner: Comparable {
        case runtime, library
        /// The application's middleware, logger or entry point, which only calls a library.
        case passage
        /// No list names it as a library.
        case presumed
        case application
    }

    var language: StackFrame.Language
    var function: Range<Int>
    var path: Range<Int>
    var number = 0..<0
    var source = 0..<0
    var owner = Owner.presumed
    var vendor: UInt64 = 0

    private static let phpPlacesMax = 16

    init(_ frame: StackFrame, in line: LineText) {
        language = frame.language
        function = frame.function.range
        path = frame.path.range
        switch frame.language {
        case .python:
            number = Self.digits(line[frame.path.endIndex...].dropFirst("\", line ".utf8.count))
        case .php, .rust: number = Self.digits(line[frame.path.endIndex...].dropFirst())
        case .node, .ruby: locate(at: frame.path.after(prefix: "file://") ?? frame.path)
        case .go: locate(at: line.before(" "))
        case .java:
            if let (file, rest) = frame.location?.after(prefix: " in ")?.cut(at: ":line ") {
                path = file.range
                number = Self.digits(rest)
            } else if let place = line.cut(at: "(")?.after.before(")"),
                place.contains(UInt8(ascii: ":")) || place.ends(".java")
            {
                locate(at: place)
            }
        }
        owner = Self.owner(of: frame, in: line)
        if language == .java && owner >= .presumed { vendor = Vocabulary.hash(frame.vendor) }
    }

    /// Reads `file:line` or `file:line:column`.
    mutating func locate(at place: LineText) {
        var file = place
        for _ in 0..<2 {
            let last = file.afterLast { $0 == UInt8(ascii: ":") }
            guard last.isNumber, last.count < file.count else { break }
            number = last.range
            file = file.dropLast(last.count + 1)
        }
        path = file.range
    }

    /// Also finds the frames that released fingerprints do not cover.
    static func parse(_ line: LineText, isIndented: Bool, after previous: LineText) -> StackFrame? {
        let none = line.prefix(0)
        // Loguru marks the frame that has caught the exception.
        let text = line.begins("> File ") ? line.dropFirst(2) : line
        if let frame = StackFrame.parse(text, isIndented: isIndented, after: previous) {
            return frame
        }
        if line.begins("#"), let (_, call) = line.cut(at: " [internal function]: ") {
            return StackFrame(language: .php, function: call.before("("), path: none)
        }
        // Gin prints the function below the place.
        if line.ends(")"), line.cut(at: " (0x")?.before.includes(".go:") == true {
            return StackFrame(language: .go, function: none, path: none, location: line)
        }
        guard line.begins("app/views/"), line.cut(at: ":")?.after.isNumber == true else {
            return nil
        }
        return StackFrame(language: .ruby, function: none, path: line)
    }

    /// Removes the place that PHP appends to a message: ` in /srv/cart.php on line 7`, or ` at /srv/cart.php:7`.
    static func popPHPPlace(_ message: inout LineText) -> LocatedFrame? {
        var rest = message
        var found: (file: LineText, number: LineText)?
        for _ in 0..<phpPlacesMax {
            guard let (_, after) = rest.cut(at: ".php") ?? rest.cut(at: ".twig") else { break }
            let number =
                after.after(prefix: ":") ?? after.after(prefix: " on line ")
                ?? after.after(prefix: " line ")
            if let number, !digits(number).isEmpty {
                found = (message[..<after.startIndex], number)
            }
            rest = after
        }
        guard let (text, number) = found,
            let start = text.range.last(where: {
                text[..<$0].ends(" in ") || text[..<$0].ends(" at ") || text[..<$0].equals("at ")
            })
        else { return nil }
        var frame = LocatedFrame(phpFile: text[start...])
        frame.number = digits(number)
        message = text[..<start].dropLast(" in ".utf8.count)
        // A compiled template's name and lines mean nothing to its author.
        guard frame.owner < .presumed, let view = message.cut(at: "(View: ")?.after.before(")")
        else { return frame }
        return LocatedFrame(phpFile: view)
    }

    private init(phpFile file: LineText) {
        self.init(StackFrame(language: .php, function: file.prefix(0), path: file), in: file)
    }

    private static func digits(_ text: LineText) -> Range<Int> {
        text.prefix(9).prefix(while: Bytes.isDigit).range
    }
}
