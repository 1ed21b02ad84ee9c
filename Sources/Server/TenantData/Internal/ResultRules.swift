import LogModel
import Rules
import ServerConfig
import Synchronization

/// What is presumed about series and alert history that have no ``SourceRecord``.
public final class ResultRules: Sendable {
    private let retentionPeriod: Int64
    private let inputs = Mutex<@Sendable (String) -> [RuleInputs]>({ _ in [] })

    public init(_ config: Config.Series) { retentionPeriod = config.retentionPeriod }

    /// Sets the function that returns what the current rules of a tenant read.
    public func follow(_ inputs: @escaping @Sendable (_ tenant: String) -> [RuleInputs]) {
        self.inputs.withLock { $0 = inputs }
    }

    func inputs(of tenant: String) -> [RuleInputs] { inputs.withLock { $0 }(tenant) }

    /// Returns the time before which a sample may have outlived its record.
    func recordsCompleteSince(now: Timestamp) -> Timestamp {
        retentionPeriod > 0
            ? UTCDay.end(UTCDay.number(now.saturatingSubtract(retentionPeriod))) : .min
    }
}
