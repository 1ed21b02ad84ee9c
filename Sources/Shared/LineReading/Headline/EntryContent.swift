import LogModel

/// Collects what the text, the fields and the metadata of one entry say, and composes its headline.
struct EntryContent: Sendable {
    var message: [UInt8] = []
    /// The headline of an entry that has no message.
    var fallback: [UInt8] = []
    var isRequest = false
    private(set) var exception = ExceptionText()
    private(set) var outer = ExceptionText()
    private(set) var cause = ExceptionText()
    private(set) var frame = FramePlace()
    /// The decoded text to which `chain` refers.
    private(set) var trace: [UInt8] = []
    private(set) var chain = ExceptionChain()

    private var candidate = ExceptionChain()
    /// An error that a field gives without a type.
    private var detail: [UInt8] = []
    private var showsCause = false
    /// Whether the exception is only a part of a sentence or a field.
    private var isQuoted = false

    /// A longer text before an exception would push it out of view.
    private static let introductionBytesMax = 60

    var hasFrames: Bool { !chain.frames.isEmpty }

    mutating func reset() {
        message.removeAll(keepingCapacity: true)
        fallback.removeAll(keepingCapacity: true)
        detail.removeAll(keepingCapacity: true)
        isRequest = false
        chain.reset()
        resetException()
    }

    private mutating func resetException() {
        exception.reset()
        outer.reset()
        cause.reset()
        frame.reset()
        trace.removeAll(keepingCapacity: true)
        showsCause = false
        isQuoted = false
    }

    /// Adds the exception that a logger has written as an object, which is more exact than a message that quotes it.
    mutating func add(structured text: [UInt8]) {
        if !text.isEmpty && chain.frames.count <= 1 { chain.reset() }
        add(trace: text)
    }

    mutating func add(trace text: [UInt8]) {
        text.withUnsafeBytes { add(trace: $0, from: 0) }
    }

    /// Of several texts, the first with the most frames counts.
    mutating func add(
        trace text: UnsafeRawBufferPointer, from start: Int, needsFrames: Bool = false
    ) {
        if text.isEmpty { return }
        candidate.read(text, from: start)
        guard candidate.frames.count > chain.frames.count || chain.isEmpty && !needsFrames,
            let choice = candidate.choice(in: text)
        else { return }
        swap(&chain, &candidate)
        let shown = chain.exceptions[choice.shown]
        // A field may have only the frames of an exception that another names.
        if shown.line != nil || !shown.message.isEmpty { resetException() }
        trace.replaceSubrange(trace.indices, with: text)
        chain.describe(choice.shown, in: text, into: &exception)
        if choice.outer != choice.shown { chain.describe(choice.outer, in: text, into: &outer) }
        if choice.root != choice.shown { chain.describe(choice.root, in: text, into: &cause) }
        if outer == exception { outer.reset() }
        if cause == exception { cause.reset() }
        if let found = chain.frame(of: choice.shown) {
            frame.set(found, in: text, isEscaped: chain.isEscaped)
        }
        let involvesApplication =
            chain.innermost(of: choice.shown, atLeast: .library)?.owner == .presumed
            || chain.innermost(of: choice.root, atLeast: .presumed) != nil
        showsCause =
            !shown.isPython || shown.link == .directWrapper || involvesApplication
            || exception.message.isEmpty
        isQuoted =
            !hasFrames && shown.rank < .declared || shown.rank == .mentioned && !shown.type.isEmpty
    }

    /// Adds what fields say of the exception, where its trace does not.
    mutating func add(type: [UInt8], message text: [UInt8]) {
        if exception.type.isEmpty { OneLine.append(type, to: &exception.type) }
        guard exception.message.isEmpty, outer.isEmpty, detail.isEmpty else { return }
        text.withUnsafeBytes { text in
            var lines = TraceLines(text[...])
            guard let first = lines.next()?.line,
                exception.type.isEmpty || !first.starts(with: exception.type)
            else { return }
            MessageLines.append(first, to: &detail) { lines.next()?.line }
        }
    }

    mutating func finish(headline: inout [UInt8]) {
        if !exception.type.isEmpty && exception.message.isEmpty {
            swap(&exception.message, &detail)
        }
        // Sequelize sets the message after Node has written the stack.
        if exception.message.isEmpty && exception.type.elementsEqual("Error".utf8)
            && message != exception.type
        {
            exception.message.append(contentsOf: message)
        }
        if exception.isEmpty {
            headline.append(contentsOf: message)
            if Self.position(of: detail, in: message) == nil {
                OneLine.append(detail, to: &headline, after: ": ")
            }
            if hasFrames { exception.message.append(contentsOf: headline) }
        } else if isQuoted, let start = Self.position(of: exception.type, in: message),
            start <= Self.introductionBytesMax
        {
            headline.append(contentsOf: message)
        } else {
            exception.append(to: &headline)
            // A type alone in a field classifies the message.
            if chain.isEmpty && exception.message.isEmpty {
                OneLine.append(message, to: &headline, after: ": ")
            }
            if showsCause && Self.position(of: cause.message, in: exception.message) == nil {
                if !cause.isEmpty && headline.last == UInt8(ascii: ".") { headline.removeLast() }
                cause.append(to: &headline, after: "; caused by ")
            }
        }
        if headline.isEmpty { headline.append(contentsOf: fallback) }
    }

    private static func position(of part: [UInt8], in text: [UInt8]) -> Int? {
        part.isEmpty ? nil : text.withUnsafeBytes { Bytes.find(part, in: $0) }
    }
}
