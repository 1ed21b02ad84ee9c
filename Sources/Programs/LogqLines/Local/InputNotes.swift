import LogShipping

/// Collects what was assumed about local input, or left out of it, and says so on stderr.
struct InputNotes {
    private let usesTimes: Bool
    private let detects: Bool
    private let isPrinted: Bool
    private var untimed = UntimedCounts()
    private var untimedNames: [String] = []
    private var inputTimes = Set<String>()
    private var isLowerBound = false
    private var truncatedCount = 0
    private var truncatedNames: [String] = []
    private var namesByLayout: [ForeignLayout: [String]] = [:]

    init(of query: LocalQuery) {
        usesTimes = query.usesTimes
        detects = query.input.detects
        isPrinted = query.printsNotes
    }

    mutating func add(_ file: InputFile) {
        if file.reader.untimed.total > 0 {
            untimed.add(file.reader.untimed)
            untimedNames.append(file.name)
            let hasFileTime = file.size != nil && detects
            inputTimes.insert(hasFileTime ? "the file's modification time" : "the current time")
            if !file.isWhollyParsed { isLowerBound = true }
        }
        if file.reader.truncatedCount > 0 {
            truncatedCount += file.reader.truncatedCount
            truncatedNames.append(file.name)
        }
        if let layout = file.foreignLayout { namesByLayout[layout, default: []].append(file.name) }
    }

    func print() {
        guard isPrinted else { return }
        let layouts = ForeignLayout.allCases.compactMap { layout in
            namesByLayout[layout].map { "\(Self.list($0)): \(layout.note)" }
        }
        Notes.print(layouts + [truncationNote, timeNote].compactMap { $0 })
    }

    private var timeNote: String? {
        let inputTime = inputTimes.sorted().joined(separator: " or ")
        guard usesTimes, let summary = untimed.summary(inputTime: inputTime) else { return nil }
        let remedy = detects ? "" : ": to read their timestamps, add --since or --from"
        return "\(Self.list(untimedNames)): \(isLowerBound ? "at least " : "")\(summary)\(remedy)"
    }

    private var truncationNote: String? {
        guard truncatedCount > 0 else { return nil }
        let lines = truncatedCount == 1 ? "1 line was" : "\(truncatedCount) lines were"
        return "\(Self.list(truncatedNames)): \(lines) cut at "
            + "\(LocalReader.lineBytesMax >> 20) MiB, and the rest was not searched"
    }

    /// - Parameter names: at least one.
    static func list(_ names: [String]) -> String {
        names.count == 1 ? names[0] : "\(names[0]) and \(names.count - 1) more"
    }
}
