import LineReading
import LogModel

/// How strongly a line that continues an entry shows that the entry is a stack trace.
enum TraceEvidence: Comparable {
    /// The line could be any other output.
    case absent
    /// The line cannot stand alone: it is indented, blank, or a detail of a trace.
    case indentation
    /// The line names an exception or announces a trace, and could also begin an entry.
    case heading
    /// The line is a frame, or the exception that a traceback ends with.
    case trace

    /// - Parameter state: that of the entry before the line.
    init(_ kind: TraceLine, text: UnsafeRawBufferPointer, in state: TraceState) {
        switch kind {
        case .exception, .qualifiedException: self = state == .traceback ? .trace : .heading
        case .traceback, .syntaxError, .rubyError: self = state == .cause ? .trace : .heading
        case .frame, .detail: self = Self.isFrame(text, kind: kind) ? .trace : .indentation
        case .indented: self = Self.hasPlace(text[...]) ? .trace : .indentation
        case .blank, .cause, .marker: self = .indentation
        default: self = state == .traceback || state == .expectingLine ? .trace : .absent
        }
    }

    /// Elixir's, Perl's and some of Ruby's frames are only indented: `lib/cart.ex:12: Cart.total/1`.
    private static func hasPlace(_ text: LineText) -> Bool {
        if text.cut(at: " called at ")?.after.cut(at: " line ") != nil { return true }
        // Tomcat prints the frames of a leaked thread without `at`.
        if text.ends(")"),
            text.cut(at: ".java:")?.after.dropLast().allSatisfy(Bytes.isDigit) == true
        {
            return true
        }
        return [".ex:", ".exs:", ".erl:", ".rb:"].contains { (fileType: StaticString) in
            guard let rest = text.cut(at: fileType)?.after else { return false }
            let number = rest.prefix(while: Bytes.isDigit)
            // A compiler also names the column.
            let after = rest[number.endIndex...]
            return !number.isEmpty && (after.begins(": ") || after.begins(":in "))
        }
    }

    /// Rules out prose and SQL, whose indented lines may also begin with `at` or `from`.
    static func isFrame(_ line: UnsafeRawBufferPointer, kind: TraceLine) -> Bool {
        let text = line[...].trimmed
        if kind == .detail {
            let rest = text.dropFirst().drop(while: Bytes.isDigit)
            return text.begins("#") && (rest.begins(" /") || rest.begins(" [internal function"))
        }
        guard kind == .frame else { return false }
        if text.begins("from ") { return text.cut(at: ":in ") != nil }
        if text.begins("File ") { return text.begins("File \"") }
        guard text.begins("at ") else { return true }
        return text.contains(UInt8(ascii: "(")) || text.contains(UInt8(ascii: "/"))
            || !text.dropFirst(3).contains(0x20)
                && text.dropFirst(3).contains { !Bytes.isDigit($0) && $0 != 0x3A }
    }
}
