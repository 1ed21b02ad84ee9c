import LogEngine
import LogScan
import LogSnapshots
import LogStorage

extension StorageOptions {
    /// Lets the store build error indexes with the engine's stages.
    public mutating func enableErrorIndex() {
        indexErrors = { try ErrorIndex.build(from: StoreSnapshot($0)) }
    }
}
