import LogEngine
import LogScan
import LogSnapshots
import LogStorage

extension StorageOptions {
    /// Lets the store build error indexes and outcome summaries with the engine.
    public mutating func enableDerivedObjects() {
        indexErrors = { view in
            let bytesMax = view.readMemory.derivedBytesMax(atMost: ErrorIndex.memoryBytesMax)
            return try ErrorIndex.build(from: StoreSnapshot(view), bytesMax: bytesMax)
        }
        summarizeOutcomes = { view in
            let bytesMax = view.readMemory.derivedBytesMax(atMost: OutcomeSummary.memoryBytesMax)
            return try OutcomeSummary.build(from: StoreSnapshot(view), bytesMax: bytesMax)
        }
    }
}
