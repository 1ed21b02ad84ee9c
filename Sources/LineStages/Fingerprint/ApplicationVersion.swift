import LineReading
import LogModel

/// The version of the application that has written a line.
public enum ApplicationVersion {
    /// The labels and metadata that name it; the first takes precedence. The last yields to the line, since Helm uses it for a name.
    public static let labels = ["service_version", "version", "release"]
    public static let bytesMax = 64

    private static let keys = Vocabulary("serviceversion version release")

    /// Returns the first such field. Those of nested objects, such as `http.version`, mean something else.
    public static func find(in line: UnsafeRawBufferPointer) -> Range<Int>? {
        guard line.end(of: "ersion") != nil || line.end(of: "elease") != nil else { return nil }
        let structure = LineStructure(line)
        guard let object = structure.object else {
            var found: Range<Int>?
            structure.forEachField { if found == nil && !$0.value.isEmpty && keys.contains(line[$0.key]) { found = $0.value } }
            return found
        }
        var tokens = JSONTokens(line, from: object.lowerBound)
        var isInService = false
        while let token = tokens.next() {
            if token.kind == .objectStart && token.depth == 2 { isInService = line[token.key].equals("service") }
            guard token.isMember, token.kind == .string || token.kind == .literal, !token.value.isEmpty else { continue }
            let isOwn = token.depth == 1 || token.depth == 2 && isInService
            if isOwn && keys.contains(line[token.key]) && !line[token.value].equals("null") { return token.value }
        }
        return nil
    }
}
