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

    private var pythonLink = ExceptionHeading.Link.wrapper
    private var isFrameIndented = true
    private var awaitsPythonHeading = false
    private static let inlineCausesMax = 16
    private static let syntaxErrorLinesMax = 6

    var isEmpty: Bool { exceptions.isEmpty }

    mutating func reset() {
        lines.removeAll(keepingCapacity: true)
        frames.removeAll(keepingCapacity: true)
        exceptions.removeAll(keepingCapacity: true)
        isEscaped = false
        pythonLink = .wrapper
        awaitsPythonHeading = false
    }

    /// - Parameter start: where the first line's header ends.
    mutating func read(_ text: UnsafeRawBufferPointer, from start: Int = 0) {
        reset()
        var source = TraceLines(text[...])
        var previous = text.prefix(0)
        var isSuppressed = false
        var hasGoroutine = false
        var isUnrelated = false
        while let (whole, isIndented) = source.next() {
            let isPanic = whole.begins("panic: ")
            let line = isPanic ? whole : whole.dropFirst(max(0, start - whole.startIndex))
            lines.append(Line(printed: source.printed.range, content: line.range))
            isSuppressed = line.begins("Suppressed: ") || isSuppressed && isIndented
            isUnrelated = isUnrelated || line.begins("goroutine ") && hasGoroutine
            // Rails' next request, which has no header that would begin an entry.
            if !frames.isEmpty && line.begins("Started ") && line.includes("\" for ") {
                isUnrelated = true
            }
            hasGoroutine = hasGoroutine || line.begins("goroutine ")
            if line.isEmpty || isSuppressed || isUnrelated { continue }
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
        if let last = exceptions.last, last.frames.isEmpty, last.link == nil {
            // Node prints the line that threw above an error, which may have no frames.
            let isCrash =
                last.rank == .declared && last.line != 0 && !last.message.isEmpty
                && TraceLine(text[lines[0].content].buffer) == .crashLocation
            if !last.standsAlone && !isCrash || exceptions.count > 1 { exceptions.removeLast() }
        }
        assignOwners(in: text)
    }

    private var followsFrame: Bool { lines.count > 1 && lines[lines.count - 2].role != .text }

    private mutating func add(_ frame: StackFrame, in line: LineText, after previous: LineText) {
        if let heading = ExceptionHeading.beside(frame, in: line) { add(heading) }
        reviseHeading(before: frame, previous: previous)
        let isPython = frame.language == .python
        if exceptions.isEmpty || isPython && exceptions.last?.isComplete == true {
            var exception = Exception(
                frames: frames.count..<frames.count, link: isPython ? pythonLink : nil)
            // Gin prints the value of a panic above the frames.
            if frame.language == .go && frame.function.isEmpty {
                exception.message = previous.range
            }
            exceptions.append(exception)
        }
        let last = exceptions.count - 1
        exceptions[last].isPython = isPython
        awaitsPythonHeading = isPython
        if frame.language == .go && !frame.function.isEmpty {
            lines[lines.count - 2].role = .frame(frames.count)
            // The frames above Go's `panic` are those of the handler that has recovered it.
            if frame.function.equals("panic") || frame.function.equals("runtime.gopanic") {
                exceptions[last].frames = frames.count..<frames.count
            }
        }
        if frame.language == .php {
            addPHP(frame, in: line)
        } else {
            append(LocatedFrame(frame, in: line))
        }
        lines[lines.count - 1].role = .frame(frames.count - 1)
    }

    /// PHP prints the called function beside each place.
    private mutating func addPHP(_ frame: StackFrame, in line: LineText) {
        var located = LocatedFrame(frame, in: line)
        let function = exchange(&located.function, with: 0..<0)
        if let called = exceptions.last?.frames.last, !frames[called].number.isEmpty {
            // The frame of a built-in function repeats the place of the throw.
            let isSameLine = line.base[frames[called].number].elementsEqual(
                line.base[located.number])
            if isSameLine && line.base[frames[called].path].elementsEqual(frame.path) { return }
            if !frame.isErrorHandler { frames[called].function = function }
        }
        append(located)
    }

    /// Uses what the first frame shows of the lines above it.
    private mutating func reviseHeading(before frame: StackFrame, previous: LineText) {
        if let last = exceptions.last, last.frames.isEmpty, last.rank < .marked {
            // Go has no exceptions, but functions named `Error`. Python's heading is still to come.
            if frame.language == .go
                || frame.language == .python && !last.standsAlone && !last.isComplete
            {
                exceptions.removeLast()
            }
        }
        // Node's errors may have any name.
        guard frames.isEmpty, frame.language == .node || frame.language == .java, lines.count > 1,
            exceptions.last?.rank ?? .mentioned == .mentioned,
            let heading = ExceptionHeading.plain(previous),
            heading.type.contains(where: \.isUppercase), !heading.message.isEmpty
        else { return }
        exceptions = [
            Exception(
                type: heading.type.range, message: heading.message.range, line: lines.count - 2,
                frames: 0..<0, rank: .declared)
        ]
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
        } else if frames[last].language == .go, frames[last].function.isEmpty,
            let (function, source) = line.cut(at: ": ")
        {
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
        if let heading = ExceptionHeading.plain(line), heading.type.contains(where: \.isLowercase) {
            let isEvident =
                heading.type.hasExceptionSuffix && (!isIndented || !heading.message.isEmpty)
            let followsSource =
                !frames[frame].source.isEmpty && StackTrace.isDeclared(heading.type, in: line)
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
            pythonLink = line.begins("The") ? .directWrapper : .wrapper
            if !isEmpty { exceptions[exceptions.count - 1].isComplete = true }
        }
        if exceptions.last?.isComplete == true { return }
        // What .NET prints between an inner exception's frames and the outer one's is no heading.
        if line.begins("--- End of "), let last = exceptions.last, last.frames.isEmpty,
            last.link == nil, !frames.isEmpty
        {
            exceptions.removeLast()
        }
        let isWholeEntry = lines.count == 1 && line.endIndex == line.base.count
        var next = ExceptionHeading.parse(line, mayHaveFrames: !isWholeEntry)
        var isHeading = false
        for _ in 0..<Self.inlineCausesMax {
            guard var heading = next else { break }
            next = heading.popCause()
            let place = LocatedFrame.popPHPPlace(&heading.message)
            guard add(heading) else { break }
            if let place = place ?? syntaxErrorPlace(heading) { append(place) }
            isEscaped = isEscaped || line[..<heading.type.startIndex].ends("\"[object] (")
            isHeading = true
        }
        // The place follows the last line of a message.
        var rest = line
        guard !isHeading, exceptions.last?.frames.isEmpty == true,
            let place = LocatedFrame.popPHPPlace(&rest)
        else { return }
        lines[lines.count - 1].content = rest.range
        append(place)
    }

    /// Node prints the file of a syntax error above it, and not in the frames.
    private func syntaxErrorPlace(_ heading: ExceptionHeading) -> LocatedFrame? {
        guard frames.isEmpty, heading.type.equals("SyntaxError") else { return nil }
        let above = lines.suffix(Self.syntaxErrorLinesMax).lazy.map {
            heading.type.base[$0.content]
        }
        guard let place = above.first(where: { TraceLine($0.buffer) == .crashLocation }) else {
            return nil
        }
        return LocatedFrame(
            StackFrame(language: .node, function: place.prefix(0), path: place), in: place)
    }

    /// Returns false if the line is rather a part of the previous heading's message.
    @discardableResult
    private mutating func add(_ heading: ExceptionHeading) -> Bool {
        if let last = exceptions.last, last.frames.isEmpty, heading.link == nil {
            // The logger's own message often quotes the exception that follows.
            let isQuoted =
                last.line == 0 && last.rank < .marked && heading.rank >= last.rank
                && (last.rank < .declared || last.link != nil)
            guard
                isQuoted && !(heading.mayBeProperty && last.standsAlone)
                    || heading.rank > last.rank && last.link == nil
            else { return false }
            if isQuoted && frames.isEmpty {
                exceptions.removeAll(keepingCapacity: true)
            } else {
                exceptions.removeLast()
            }
        } else if !frames.isEmpty && heading.link == nil && heading.mayBeProperty {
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
