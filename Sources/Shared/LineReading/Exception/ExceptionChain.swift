import LogModel

/// Assigns the lines of an entry to exceptions and frames, for display. ``StackTrace`` combines the same scanners into what
/// identifies an error, and cannot change.
///
/// All ranges are those of the text that was read last.
struct ExceptionChain: Sendable {
    struct Line {
        enum Role: Equatable {
            case text
            case frame(Int)
        }

        var printed: Range<Int>
        var content: Range<Int>
        var role = Role.text
    }

    struct Exception {
        var type = 0..<0
        /// Its first line.
        var message = 0..<0
        /// In `lines`; nil for frames without a heading.
        var line: Int?
        var frames: Range<Int>
        var rank = ExceptionHeading.Rank.mentioned
        var link: ExceptionHeading.Link?
        var standsAlone = false
        var isPython = false
        /// Whether Python has printed its heading, which ends it.
        var isComplete = false
    }

    private(set) var lines: [Line] = []
    var frames: [LocatedFrame] = []
    /// In the printed order.
    private(set) var exceptions: [Exception] = []
    /// Whether it is in Monolog's context, which has JSON's escapes except for line breaks.
    private(set) var isEscaped = false
    /// Whether Python's last exception was raised `from` another.
    private(set) var hasDirectCause = false

    private var isFrameIndented = true
    private var awaitsPythonHeading = false
    private static let inlineCausesMax = 16

    var isEmpty: Bool { exceptions.isEmpty }

    mutating func reset() {
        lines.removeAll(keepingCapacity: true)
        frames.removeAll(keepingCapacity: true)
        exceptions.removeAll(keepingCapacity: true)
        isEscaped = false
        hasDirectCause = false
        awaitsPythonHeading = false
    }

    /// - Parameter start: where the first line's header ends.
    mutating func read(_ text: UnsafeRawBufferPointer, from start: Int = 0) {
        reset()
        var source = TraceLines(text[...])
        var previous = text.prefix(0)
        var isSuppressed = false
        var hasGoroutine = false
        var isOtherGoroutine = false
        while let (whole, isIndented) = source.next() {
            let isPanic = whole.begins("panic: ")
            let line = isPanic ? whole : whole.dropFirst(max(0, start - whole.startIndex))
            lines.append(Line(printed: source.printed.range, content: line.range))
            isSuppressed = line.begins("Suppressed: ") || isSuppressed && isIndented
            isOtherGoroutine = isOtherGoroutine || line.begins("goroutine ") && hasGoroutine
            hasGoroutine = hasGoroutine || line.begins("goroutine ")
            if line.isEmpty || isSuppressed || isOtherGoroutine { continue }
            if let frame = LocatedFrame.parse(line, isIndented: isIndented, after: previous) {
                add(frame, in: line, after: previous)
                isFrameIndented = isIndented
            } else if awaitsPythonHeading {
                readPython(line, isIndented: isIndented)
            } else if !continueFrame(with: line, isIndented: isIndented) {
                readText(line)
            }
            previous = line
        }
        if let last = exceptions.last, last.frames.isEmpty, last.link == nil, !last.standsAlone || exceptions.count > 1 {
            exceptions.removeLast()
        }
        assignOwners(in: text)
    }

    private var followsFrame: Bool { lines.count > 1 && lines[lines.count - 2].role != .text }

    private mutating func add(_ frame: StackFrame, in line: LineText, after previous: LineText) {
        if let heading = ExceptionHeading.beside(frame, in: line) { add(heading) }
        let isPython = frame.language == .python
        if exceptions.isEmpty || isPython && exceptions.last?.isComplete == true {
            var exception = Exception(frames: frames.count..<frames.count, link: isPython ? .wrapper : nil)
            // Gin prints the value of a panic above the frames.
            if frame.language == .go && frame.function.isEmpty { exception.message = previous.range }
            exceptions.append(exception)
        }
        let last = exceptions.count - 1
        exceptions[last].isPython = isPython
        awaitsPythonHeading = isPython
        if frame.language == .go && !frame.function.isEmpty {
            lines[lines.count - 2].role = .frame(frames.count)
            // The frames above Go's `panic` are those of the handler that has recovered it.
            if frame.function.equals("panic") { exceptions[last].frames = frames.count..<frames.count }
        }
        var located = LocatedFrame(frame, in: line)
        // PHP prints the called function beside each place.
        if frame.language == .php {
            if let called = exceptions[last].frames.last, !frame.isErrorHandler { frames[called].function = located.function }
            located.function = 0..<0
        }
        lines[lines.count - 1].role = .frame(frames.count)
        append(located)
    }

    private mutating func append(_ frame: LocatedFrame) {
        frames.append(frame)
        let last = exceptions.count - 1
        exceptions[last].frames = exceptions[last].frames.lowerBound..<frames.count
    }

    /// Reads the second line of a frame of Rust or Gin.
    private mutating func continueFrame(with line: LineText, isIndented: Bool) -> Bool {
        guard followsFrame, let last = frames.indices.last else { return false }
        if frames[last].language == .rust, isIndented, let place = line.after(prefix: "at ") {
            frames[last].locate(at: place)
            frames[last].owner = min(frames[last].owner, LocatedFrame.rustOwner(path: place))
        } else if frames[last].language == .go, frames[last].function.isEmpty, let (function, source) = line.cut(at: ": ") {
            frames[last].function = function.range
            frames[last].source = source.range
        } else {
            return false
        }
        lines[lines.count - 1].role = .frame(last)
        return true
    }

    /// Python indents source code and not the heading, unless a collector has changed that.
    private mutating func readPython(_ line: LineText, isIndented: Bool) {
        let frame = frames.count - 1
        if let heading = ExceptionHeading.python(line) {
            let isEvident = heading.type.hasExceptionSuffix && (!isIndented || !heading.message.isEmpty)
            let followsSource = !frames[frame].source.isEmpty && StackTrace.isDeclared(heading.type, in: line)
            if isEvident || !isIndented && (isFrameIndented || followsSource) {
                name(by: heading)
                exceptions[exceptions.count - 1].isComplete = true
                awaitsPythonHeading = false
                return
            }
        }
        guard followsFrame, isIndented || !isFrameIndented else { return }
        if frames[frame].source.isEmpty { frames[frame].source = line.range }
        lines[lines.count - 1].role = .frame(frame)
    }

    private mutating func readText(_ line: LineText) {
        if line.begins("The above exception was") || line.begins("During handling of the above") {
            hasDirectCause = line.begins("The")
            if !isEmpty { exceptions[exceptions.count - 1].isComplete = true }
        }
        if exceptions.last?.isComplete == true { return }
        let isWholeEntry = lines.count == 1 && line.endIndex == line.base.count
        var next = ExceptionHeading.parse(line, mayHaveFrames: !isWholeEntry)
        var isHeading = false
        for _ in 0..<Self.inlineCausesMax {
            guard var heading = next else { break }
            next = heading.popCause()
            let place = LocatedFrame.popPHPPlace(&heading.message)
            guard add(heading) else { break }
            if let place { append(place) }
            isEscaped = isEscaped || line[..<heading.type.startIndex].ends("\"[object] (")
            isHeading = true
        }
        // The place follows the last line of a message.
        var rest = line
        guard !isHeading, exceptions.last?.frames.isEmpty == true, let place = LocatedFrame.popPHPPlace(&rest) else { return }
        lines[lines.count - 1].content = rest.range
        append(place)
    }

    /// Returns false if the line is rather a part of the previous heading's message.
    @discardableResult
    private mutating func add(_ heading: ExceptionHeading) -> Bool {
        if let last = exceptions.last, last.frames.isEmpty, heading.link == nil {
            // The logger's own message often quotes the exception that follows.
            let isQuoted = last.line == 0 && (last.rank < .declared || last.link != nil) && heading.rank >= last.rank
            guard isQuoted || heading.rank > last.rank && last.link == nil else { return false }
            if isQuoted && frames.isEmpty { exceptions.removeAll(keepingCapacity: true) } else { exceptions.removeLast() }
        } else if heading.rank == .mentioned && !frames.isEmpty {
            return false
        }
        exceptions.append(Exception(frames: frames.count..<frames.count, link: heading.link))
        name(by: heading)
        return true
    }

    private mutating func name(by heading: ExceptionHeading) {
        let last = exceptions.count - 1
        exceptions[last].type = heading.type.range
        exceptions[last].message = heading.message.range
        exceptions[last].line = lines.count - 1
        exceptions[last].rank = heading.rank
        exceptions[last].standsAlone = heading.standsAlone
    }
}
