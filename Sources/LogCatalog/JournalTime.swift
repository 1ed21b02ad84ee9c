import LogModel

public enum JournalTime {
    /// `2026-07-01T10:05:03Z`
    public static func text(_ time: Timestamp) -> String { RFC3339.text(time) }
}
