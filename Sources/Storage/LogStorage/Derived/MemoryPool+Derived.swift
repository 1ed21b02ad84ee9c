import LogModel

extension MemoryPool {
    /// Returns the largest derived object that the queries of this pool can afford to decode. To
    /// build one takes about three times as much, which a merge has to spare when it has ended.
    public func derivedBytesMax(atMost cap: Int) -> Int { share(0.1, atMost: cap) }
}
