import LogModel
import LogRetention
import LogScan
import LogStorage

extension StoreSnapshot {
    /// Returns the snapshot without older entries and invisible streams. They are hidden as expired ones are, so no read path returns them.
    ///
    /// - Parameter cacheVariant: identifies `isVisible`, so that readers share cached results only if they see the same streams.
    public func restricted(since oldest: Timestamp, cacheVariant: [Int], to isVisible: (@Sendable (Labels) -> Bool)?) -> StoreSnapshot {
        var view = self.view
        view.horizon = view.horizon.restricted(since: oldest, to: isVisible)
        view.history = view.history?.variant(cacheVariant, since: oldest)
        return StoreSnapshot(view, share: share)
    }
}
