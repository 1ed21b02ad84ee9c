extension OwnThread {
    /// Blocks the calling thread.
    @Sendable public static func sleep(seconds: Double) {
        if seconds > 0 { _ = Monitor(()).wait(nanoseconds: Int64(min(seconds, 1e9) * 1e9)) { _ in Bool?.none } }
    }
}
