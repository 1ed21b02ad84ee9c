import LogEngine
import LogScan
import LogSnapshots
import LogStorage

extension StorageOptions {
    /// Lets the store build error indexes and outcome summaries with the engine.
    public mutating func enableDerivedObjects() {
        indexErrors = { try ErrorIndex.build(from: StoreSnapshot($0)) }
        summarizeOutcomes = { try OutcomeSummary.build(from: StoreSnapshot($0)) }
    }
}
