/// The results of a background task that is repeated until it succeeds.
public struct TaskHealth: Equatable, Sendable {
    /// The error of the last attempt; nil after a success.
    public private(set) var error: String?
    /// The number of attempts that have failed since the last success.
    public private(set) var failures = 0
    public private(set) var hasSucceeded = false

    mutating func record(error: String?) {
        self.error = error
        failures = error == nil ? 0 : failures + 1
        hasSucceeded = hasSucceeded || error == nil
    }
}
