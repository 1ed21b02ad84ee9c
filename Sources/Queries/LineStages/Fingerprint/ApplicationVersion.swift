import LineReading
import LogModel

/// The version of the application that has written a line.
public enum ApplicationVersion {
    /// The labels and metadata that name it; the first takes precedence. The last yields to the
    /// line, since Helm uses it for a name.
    public static let labels = ["service_version", "version", "release"]
    public static let bytesMax = 64

    /// A field with more values at a time is the version of a client or a document.
    public static let runningMax = 3

    /// They announce their own version when they start an application.
    private static let servers: Set = [
        "gunicorn", "uvicorn", "hypercorn", "granian", "daphne", "puma", "unicorn", "celery",
    ]
    private static let keys = labels.map(Vocabulary.init)

    /// Calls `body` with the version that the line states, also in Docker's wrapper.
    public static func withValue<Result>(
        in line: UnsafeRawBufferPointer, _ body: (LineText) -> Result
    ) -> Result? {
        guard line.end(of: "ersion") != nil || line.end(of: "elease") != nil else { return nil }
        let structure = LineStructure(line)
        if let value = find(in: structure) { return body(line[value]) }
        guard let wrapped = structure.object.flatMap(structure.wrappedLine) else { return nil }
        var text: [UInt8] = []
        guard JSONEscapes.decode(line, wrapped, into: &text) else { return nil }
        return text.withUnsafeBytes { inner in
            find(in: LineStructure(inner)).map { body(inner[$0]) }
        }
    }

    /// Whether the versions of some consecutive lines are those of the application.
    public static func areStated(_ versions: [String], amongLines count: Int) -> Bool {
        4 * versions.count > count && Set(versions).count <= runningMax
    }

    /// Returns the version in a headline such as `Starting shop v1.4.2`.
    public static func mentioned(in headline: String) -> String? {
        let words = headline.split { " ,:;=()\"'".contains($0) }
        for (index, word) in words.enumerated().dropFirst() where word.contains(where: \.isNumber) {
            let isNamed = ["version", "release"].contains(words[index - 1].lowercased())
            let isTag = word.first == "v" && word.dropFirst().first?.isNumber == true
            let followsName = index > 1 && words[index - 2].lowercased().hasPrefix("start")
            if followsName && servers.contains(words[index - 1].lowercased()) { continue }
            guard isNamed || isTag || followsName && word.split(separator: ".").count == 3 else {
                continue
            }
            return String(word.split(separator: ".").joined(separator: ".").prefix(bytesMax))
        }
        return nil
    }

    /// The fields of nested objects, such as `http.version`, mean something else.
    private static func find(in structure: LineStructure) -> Range<Int>? {
        let line = structure.line
        var found: Range<Int>?
        var foundRank = keys.count
        func consider(key: Range<Int>, value: Range<Int>) {
            guard let rank = keys[..<foundRank].firstIndex(where: { $0.contains(line[key]) }) else {
                return
            }
            if value.isEmpty || line[value].equals("null") { return }
            found = value
            foundRank = rank
        }
        guard let object = structure.object else {
            let end = line[...].beforePythonFrames.endIndex
            structure.forEachField {
                if $0.key.lowerBound < end { consider(key: $0.key, value: $0.value) }
            }
            return found
        }
        var tokens = JSONTokens(line, from: object.lowerBound)
        var isInService = false
        while let token = tokens.next() {
            if token.kind == .objectStart && token.depth == 1 {
                isInService = line[token.key].equals("service")
            }
            guard token.isMember, token.kind == .string || token.kind == .literal else { continue }
            let isOwn = token.depth == 1 || token.depth == 2 && isInService
            if isOwn { consider(key: token.key, value: token.value) }
        }
        return found
    }
}
