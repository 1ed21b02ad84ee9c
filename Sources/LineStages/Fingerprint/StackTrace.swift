import LogModel

/// The exceptions of an entry, with their types and frames. Of a chain, the first and the last one count.
struct StackTrace {
    private struct Exception {
        /// In `names`; empty if it has none, as in Go and Rust.
        var type = 0..<0
        /// In `frames`.
        var frames: Range<Int>
        var language: StackFrame.Language
    }

    /// A word that may be an exception's type. Of those before its frames, the first with the highest rank is.
    private struct TypeCandidate {
        var name: ErrorText
        var rank: Int
    }

    private var exceptions: [Exception] = []
    private var frames: [(name: Range<Int>, origin: StackFrame.Origin)] = []
    private var names: [UInt8] = []
    private var chosen: [Range<Int>] = []
    /// The first exception's type and message, unless they are on the first line.
    private(set) var heading: [UInt8] = []

    /// Outer frames change with routers and middleware, while the error stays the same.
    private static let framesPerException = 5

    var hasType: Bool { exceptions.contains { !$0.type.isEmpty } }

    /// Whether it has a frame that can identify the error.
    var hasFrames: Bool { frames.contains { $0.origin != .runtime } }

    var isEmpty: Bool { frames.isEmpty }

    mutating func read(_ text: ErrorText) {
        exceptions.removeAll(keepingCapacity: true)
        frames.removeAll(keepingCapacity: true)
        names.removeAll(keepingCapacity: true)
        heading.removeAll(keepingCapacity: true)
        var rest = text
        var previous = text.prefix(0)
        var candidate: TypeCandidate?
        var isSuppressed = false
        while let indented = rest.popLine() {
            // Python draws a margin beside the members of an exception group.
            let unframed = indented.trimmed.begins("| ") ? indented.trimmed.dropFirst(2) : indented
            let line = unframed.trimmed
            defer { previous = line }
            let isIndented = line.startIndex > unframed.startIndex
            isSuppressed = line.begins("Suppressed: ") || isSuppressed && isIndented
            if line.isEmpty || isSuppressed { continue }
            // The other goroutines have nothing to do with the panic.
            if line.begins("goroutine ") && !frames.isEmpty { break }
            if let frame = StackFrame.parse(line, isIndented: isIndented, after: previous) {
                if frames.isEmpty, let start = candidate?.name.startIndex, text[..<start].contains(0x0A) {
                    heading.append(contentsOf: text[start...].before("\n"))
                }
                add(frame, type: Self.rubyType(in: line) ?? candidate?.name)
                candidate = nil
            } else if let last = exceptions.last, last.language == .python, last.type.isEmpty {
                // Python prints the type after the frames, and indents source lines.
                if !isIndented { exceptions[exceptions.count - 1].type = addName(line.prefix(while: Self.isTypeByte)) }
            } else if let found = Self.typeCandidate(in: line), found.rank > candidate?.rank ?? 0 {
                candidate = found
            }
        }
    }

    private mutating func add(_ frame: StackFrame, type: ErrorText?) {
        // The frames above Go's `panic` are those of the handler that has recovered it.
        if frame.language == .go && frame.function.equals("panic") {
            exceptions.removeAll(keepingCapacity: true)
            frames.removeAll(keepingCapacity: true)
        }
        let isTyped = frame.language != .go && frame.language != .rust && frame.language != .python
        let followsPythonType = exceptions.last.map { $0.language == .python && !$0.type.isEmpty } ?? false
        if exceptions.isEmpty || followsPythonType || isTyped && type != nil {
            let name = isTyped ? type.map { addName($0) } : nil
            exceptions.append(Exception(type: name ?? 0..<0, frames: frames.count..<frames.count, language: frame.language))
        }
        let start = names.count
        frame.appendName(to: &names)
        frames.append((start..<names.count, frame.origin))
        let last = exceptions.count - 1
        exceptions[last].frames = exceptions[last].frames.lowerBound..<frames.count
    }

    private mutating func addName(_ name: ErrorText) -> Range<Int> {
        names.append(contentsOf: name)
        return names.count - name.count..<names.count
    }

    /// Appends the types and frames to `key`, and the last type and its innermost frame to `title`.
    mutating func describe(key: inout [UInt8], title: inout [UInt8]) {
        guard let first = exceptions.first, let last = exceptions.last else { return }
        let hasOwnFrames =
            frames[first.frames].contains { $0.origin == .application } || frames[last.frames].contains { $0.origin == .application }
        let origin: StackFrame.Origin = hasOwnFrames ? .application : .library
        var innermost = append(first, origin, to: &key)
        if exceptions.count > 1 { innermost = append(last, origin, to: &key) ?? innermost }
        title.append(contentsOf: names[last.type.isEmpty ? first.type : last.type])
        guard let innermost else { return }
        if !title.isEmpty { title.append(contentsOf: " in ".utf8) }
        title.append(contentsOf: names[innermost])
    }

    /// Returns the innermost frame of that origin. A recursive function counts once.
    private mutating func append(_ exception: Exception, _ origin: StackFrame.Origin, to key: inout [UInt8]) -> Range<Int>? {
        key.append(0)
        key.append(contentsOf: names[exception.type])
        chosen.removeAll(keepingCapacity: true)
        for step in 0..<exception.frames.count where chosen.count < Self.framesPerException {
            let frame = frames[exception.language == .python ? exception.frames.upperBound - 1 - step : exception.frames.lowerBound + step]
            guard frame.origin == origin, !chosen.contains(where: { names[$0] == names[frame.name] }) else { continue }
            chosen.append(frame.name)
            key.append(0x0A)
            key.append(contentsOf: names[frame.name])
        }
        return chosen.first
    }

    private static func isTypeByte(_ byte: UInt8) -> Bool { Bytes.isNameByte(byte) || byte.isOne(of: ".$\\") }

    /// `undefined method 'x' for nil (NoMethodError)`
    private static func rubyType(in line: ErrorText) -> ErrorText? {
        guard line.ends(")"), !line.begins("at "), !line.begins("#") else { return nil }
        let name = line.dropLast().afterLast { !isTypeByte($0) && $0 != UInt8(ascii: ":") }
        let isType = line[..<name.startIndex].ends(" (") && name.first?.isUppercase == true && name.contains(where: \.isLowercase)
        return isType ? name : nil
    }

    private static func typeCandidate(in line: ErrorText) -> TypeCandidate? {
        if let name = rubyType(in: line), name.hasExceptionSuffix || name.contains(UInt8(ascii: ":")) {
            return TypeCandidate(name: name, rank: 3)
        }
        // .NET prints the inner exception after the outer one, and its frames first.
        if let (_, inner) = line.cut(at: "---> ") { return TypeCandidate(name: typeName(at: inner), rank: 5) }
        var rest = line
        if line.begins("Exception in thread "), let (_, after) = line.cut(at: "\" ") { rest = after }
        if line.begins("Caused by: ") { rest = line.dropFirst(11) }
        if let (_, after) = line.cut(at: " Uncaught ") { rest = after }
        let first = typeName(at: rest)
        let following = rest[first.endIndex...]
        let simpleName = first.afterLast { $0.isOne(of: ".\\:") }
        let isDeclared = following.isEmpty || following.begins(":") || following.begins(" [") || following.begins(" (")
        if isDeclared && simpleName.first?.isUppercase == true && simpleName.contains(where: \.isLowercase) {
            if isGeneric(first) { return TypeCandidate(name: first, rank: 2) }
            if first.hasExceptionSuffix || simpleName.count < first.count { return TypeCandidate(name: first, rank: 4) }
        }
        var best: TypeCandidate?
        while !rest.isEmpty {
            let word = typeName(at: rest)
            rest = rest[word.endIndex...].dropFirst()
            if word.hasExceptionSuffix && !isGeneric(word) { return TypeCandidate(name: word, rank: 3) }
            let isCamelCase = word.first?.isUppercase == true && zip(word, word.dropFirst()).contains { $0.isLowercase && $1.isUppercase }
            if line[word.endIndex...].begins(":") && (isGeneric(word) || isCamelCase) { best = TypeCandidate(name: word, rank: 1) }
        }
        return best
    }

    private static func isGeneric(_ name: ErrorText) -> Bool { name.equals("Error") || name.equals("Exception") }

    /// The name at the start of the text, with Ruby's `::`.
    private static func typeName(at text: ErrorText) -> ErrorText {
        var end = text.prefix(while: isTypeByte).endIndex
        while text[end...].begins("::") { end = text[(end + 2)...].prefix(while: isTypeByte).endIndex }
        return text[..<end]
    }
}
