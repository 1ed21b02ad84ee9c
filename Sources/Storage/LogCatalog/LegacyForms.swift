/// The forms in which releases up to 0.6.0 store their state.
public enum LegacyForms {
    /// Returns the beginning of the IDs of a redaction's copies, by which 0.6.0 recognizes them.
    public static func idOfCopy(of id: String) -> String { id + "-history" }
}
