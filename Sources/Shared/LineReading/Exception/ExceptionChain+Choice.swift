import LogModel

/// Chooses the exception and the frame that say what broke.
extension ExceptionChain {
    /// Positions in `exceptions`.
    struct Choice {
        var outer: Int
        var shown: Int
        var root: Int
    }

    /// So many frames of one vendor above those of another are taken for an unknown library.
    private static let libraryFramesMin = 5

    /// The root cause is shown, except in Python: there it is often an implementation detail, such as a cache's `KeyError`.
    func choice(in trace: UnsafeRawBufferPointer) -> Choice? {
        if isEmpty { return nil }
        let first = exceptions.firstIndex { !$0.type.isEmpty } ?? 0
        let last = exceptions.lastIndex { !$0.type.isEmpty } ?? 0
        if exceptions[last].isPython {
            // A group precedes its members.
            let group = exceptions.firstIndex { trace[$0.type].ends("ExceptionGroup") }
            if let group { return Choice(outer: group, shown: last, root: last) }
            var root = last
            while root > first && exceptions[root].link == .directWrapper { root -= 1 }
            // An error page may have failed while it reported the application's error.
            if root == last {
                root =
                    (first..<last).last { innermost(of: $0, atLeast: .presumed) != nil }
                    ?? max(first, last - 1)
            }
            return Choice(outer: last, shown: last, root: root)
        }
        if exceptions[last].link == .wrapper {
            return Choice(outer: last, shown: first, root: first)
        }
        let rootType = trace[exceptions[last].type]
        let telling = (first...last).last { index in
            let message = firstLine(of: index, in: trace)
            if message.isEmpty { return hasFurtherLines(index, in: trace) }
            return index == last || !message.suffix(rootType.count).elementsEqual(rootType)
        }
        return Choice(
            outer: first, shown: rootType.ends("NullPointerException") ? last : telling ?? last,
            root: last)
    }

    func describe(_ index: Int, in trace: UnsafeRawBufferPointer, into text: inout ExceptionText) {
        let exception = exceptions[index]
        OneLine.append(trace[exception.type], to: &text.type, isEscaped: isEscaped)
        var further = furtherLines(of: index, in: trace)
        MessageLines.append(
            firstLine(of: index, in: trace), to: &text.message, isEscaped: isEscaped
        ) {
            further.popFirst().map { trace[$0.content] }
        }
        if text.message.isEmpty, let code = code(of: index, in: trace) {
            OneLine.append(code, to: &text.message)
        }
        // Windows wraps its sentences.
        guard text.message.last?.isLetter == true,
            let next = further.first.map({ trace[$0.content] })
        else { return }
        if next.first?.isLowercase == true && next.ends(".") && !next.includes(":") {
            OneLine.append(next, to: &text.message, after: " ")
        }
    }

    /// Node prints `code: 'ECONNREFUSED'` below the frames.
    private func code(of index: Int, in trace: UnsafeRawBufferPointer) -> LineText? {
        guard let line = exceptions[index].line else { return nil }
        let end = exceptions.dropFirst(index + 1).first?.line ?? lines.count
        return lines[line..<end].lazy.compactMap { trace[$0.content].after(prefix: "code: '") }
            .first?.before("'")
    }

    /// Without what Laravel appends, Symfony's quotes, and Logback's `null`.
    private func firstLine(of index: Int, in trace: UnsafeRawBufferPointer) -> LineText {
        let whole = trace[exceptions[index].message]
        let text = whole.before(" (View: ").before(" (Connection: ").before(" (SQL: ").before(
            "; SQL statement:")
        let isQuoted =
            trace[..<exceptions[index].type.lowerBound].ends("PHP Exception ") && text.begins("\"")
        if isQuoted { return text.dropFirst().without(suffix: "\"") }
        return text.equals("null") ? text.prefix(0) : text
    }

    private func hasFurtherLines(_ index: Int, in trace: UnsafeRawBufferPointer) -> Bool {
        furtherLines(of: index, in: trace).contains { !$0.content.isEmpty }
    }

    private func furtherLines(of index: Int, in trace: UnsafeRawBufferPointer) -> ArraySlice<Line> {
        let exception = exceptions[index]
        // A type without a colon has no message.
        guard let line = exception.line, exception.rank > .mentioned,
            exception.type.upperBound < lines[line].content.upperBound
        else { return [] }
        let end = exceptions.dropFirst(index + 1).first?.line ?? lines.count
        return lines[line..<end].dropFirst().prefix {
            $0.role == .text && !trace[$0.content].begins("... ")
        }
    }

    /// The innermost frame of the application, in this exception or else in the others; without any, that of a library.
    func frame(of index: Int) -> LocatedFrame? {
        for owner in [LocatedFrame.Owner.presumed, .library] {
            if let frame = innermost(of: index, atLeast: owner) { return frame }
            for other in exceptions.indices.reversed() {
                if let frame = innermost(of: other, atLeast: owner) { return frame }
            }
        }
        return nil
    }

    func innermost(of index: Int, atLeast owner: LocatedFrame.Owner) -> LocatedFrame? {
        let own = frames[exceptions[index].frames]
        return exceptions[index].isPython
            ? own.last { $0.owner >= owner } : own.first { $0.owner >= owner }
    }

    /// Corrects the owners by what the other frames show.
    mutating func assignOwners(in trace: UnsafeRawBufferPointer) {
        let vendor = frames.first { $0.owner == .application }?.vendor
        for exception in exceptions {
            for index in exception.frames where frames[index].owner >= .presumed {
                let called = exception.isPython ? index + 1 : index - 1
                if let vendor, frames[index].owner == .presumed, frames[index].vendor != vendor {
                    frames[index].owner = .library
                } else if exception.frames.contains(called),
                    frames[index].passesOn(to: frames[called], in: trace)
                {
                    frames[index].owner = .passage
                }
            }
            if vendor == nil { demoteUnknownLibrary(in: exception.frames) }
        }
    }

    private mutating func demoteUnknownLibrary(in range: Range<Int>) {
        guard let first = frames[range].first(where: { $0.owner == .presumed }),
            let caller = frames[range].firstIndex(where: {
                $0.owner == .presumed && $0.vendor != first.vendor
            })
        else { return }
        let inner = range.lowerBound..<caller
        // A framework calls the application by reflection, and the application calls a library directly.
        guard frames[caller - 1].owner == .presumed,
            frames[inner].count(where: { $0.owner == .presumed }) >= Self.libraryFramesMin
        else { return }
        for index in inner { frames[index].owner = min(frames[index].owner, .library) }
    }
}
