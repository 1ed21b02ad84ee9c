import LogModel

extension LoadBalancerParser {
    /// The client sent too slowly, the client gave up, or the target did not respond in time.
    private static let timeoutStatuses: Set = ["408", "460", "504"]

    /// Sets `target_s` to the age of a request that ended without its target's response. AWS writes
    /// -1 there, which would leave the slowest requests out of every latency query.
    ///
    /// Redirects and other immediate responses of the load balancer itself get no value.
    static func addTimeWaited(to record: inout Record) {
        guard record.metadata.index(of: "target_s") == nil else { return }
        let hasTarget = record.metadata.index(of: "target") != nil
        guard hasTarget || timeoutStatuses.contains(record.metadata["status"] ?? "") else { return }
        let created = record.metadata.valueBytes(of: "created")?.withUnsafeBytes {
            TimeText.iso($0)
        }
        guard let created, created <= record.time else { return }
        let milliseconds = record.time.saturatingSubtract(created) / 1_000_000
        // Three decimals, as AWS writes them.
        let decimals = String(1000 + milliseconds % 1000).dropFirst()
        record.metadata.append("target_s", "\(milliseconds / 1000).\(decimals)")
    }
}
