/// The labels that the stage `outcomes` sets.
public enum OutcomeLabel {
    /// `ok`, `rejected`, `failed` or `abandoned`.
    public static let result = "outcome"
    /// The route with its method, or the job's name. It is absent if unknown.
    public static let name = "operation"
    /// `request`, `probe` or `job`.
    public static let kind = "operation_kind"
    /// The duration. It is absent if unknown.
    public static let seconds = "operation_seconds"

    public static let all = [result, name, kind, seconds]
}
