/// The structured metadata whose values `| search` looks at.
public enum SearchedMetadata {
    /// The server derives it for every line, so it would make `unknown` or `info` match most of them.
    public static let excludedName = "detected_level"
}
