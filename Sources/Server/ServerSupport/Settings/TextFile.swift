import LogModel

/// Small text files of an operator.
public enum TextFile {
    /// - Throws: ``ConfigError`` when the file cannot be read, is larger than any such file, or no text.
    public static func read(_ path: String) throws(ConfigError) -> String {
        let bytes = try WatchedFiles.read(path)
        do throws(SavedText.Fault) { return try SavedText.decode(bytes) } catch { throw ConfigError(path, error.description) }
    }
}
