/// What the name of a field says about its values.
public enum FieldRole: Sendable {
    /// IDs and codes: their order means nothing.
    case identifier
    /// Durations and sizes: a single value means nothing.
    case measurement
    case level
    case unknown

    private static let levelNames: Set = ["detected_level", "level", "level_extracted", "severity", "lvl", "severity_text"]
    private static let identifierWords: Set<Substring> = [
        "id", "ids", "uid", "pid", "tid", "gid", "uuid", "port", "status", "code", "version", "level", "line", "seq", "sequence", "offset",
        "number", "no", "key", "hash", "token", "thread", "errno", "signal", "ts", "timestamp", "zip", "phone",
    ]
    private static let measurementWords: Set<Substring> = [
        "duration", "latency", "took", "taken", "elapsed", "time", "lag", "wait", "ns", "us", "ms", "s", "nanos", "micros", "millis",
        "seconds", "bytes", "size", "length", "len", "memory",
    ]

    /// Whether a field names the release of an application.
    public static func isVersion(name: String) -> Bool {
        ["version", "release", "revision", "commit", "sha", "build"].contains(where: name.lowercased().hasSuffix)
    }

    public init(name: String) {
        var snakeCase = ""
        var followsLowercase = false
        for character in name {
            if followsLowercase && character.isUppercase { snakeCase.append("_") }
            snakeCase.append(character)
            followsLowercase = character.isLowercase
        }
        let words = snakeCase.lowercased().split(separator: "_")
        if Self.levelNames.contains(name) {
            self = .level
        } else if Self.identifierWords.contains(words.last ?? "") {
            self = .identifier
        } else {
            self = words.contains(where: Self.measurementWords.contains) ? .measurement : .unknown
        }
    }
}
