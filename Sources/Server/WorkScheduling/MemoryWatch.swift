import CShims
import LogModel
import LokiAPI
import ServerSupport
import Synchronization

/// Compares the memory of the process with `memory.max`, and says when it gets short: the net below the limits that ``MemoryPlan`` adds up.
///
/// Close to the bound pushes and queries are refused until memory is free again; what is under way goes on, within its own limits.
public final class MemoryWatch: Sendable {
    /// Above so much of the bound new work is refused, below `resumes` it is taken again.
    static let refuses = 0.9
    static let resumes = 0.85
    /// Above so much the allocator gives back to the system what it keeps.
    static let trims = 0.7
    /// Below that it does so once a minute, if the process has grown by so many bytes since the last time.
    private static let growthMax = 2.0 * 1024 * 1024
    /// Long enough for each arena of a quiet server to free a block.
    private static let shrinkTime = Duration.seconds(3)

    private let max: Int
    private let bounds: BoundMetrics
    private let resident: @Sendable () -> Int?
    private let isShort = Atomic(false)
    private let peak = Atomic(0)
    private let trimmed = Atomic(0)

    /// - Parameter resident: bytes that the process holds.
    public init(max: Int, bounds: BoundMetrics, resident: @escaping @Sendable () -> Int? = { ProcessMetrics.residentBytes() }) {
        self.max = max
        self.bounds = bounds
        self.resident = resident
    }

    /// Polls for ever on a thread of its own: ten times a second, and more often close to the bound.
    ///
    /// - Parameters:
    ///   - shed: stops a query; called while the process is above the bound even after a trim.
    ///   - relieve: frees memory in the background; called once a second while new work is rejected.
    public func start(shed: @escaping @Sendable () -> Void, relieve: @escaping @Sendable () -> Void) {
        guard max > 0 else { return }
        var (lastTrim, lastRelief) = (ContinuousClock.now, ContinuousClock.now)
        var smallest = look()
        var shrinkEnd: ContinuousClock.Instant?
        PeriodicTask().start(after: 0) { [self] in
            let bytes = look()
            let share = bytes / Double(max)
            smallest = Swift.min(smallest, bytes)
            let now = ContinuousClock.now
            let hasGrown = bytes - smallest > Self.growthMax && now - lastTrim >= .seconds(60)
            if hasGrown || shrinkEnd.map({ now >= $0 }) == true {
                shim_malloc_shrink_arenas(hasGrown)
                shrinkEnd = hasGrown ? now + Self.shrinkTime : nil
            }
            // A trim holds a lock that all threads want for milliseconds.
            if hasGrown || share > Self.trims && now - lastTrim >= (share > Self.resumes ? .milliseconds(100) : .seconds(1)) {
                shim_malloc_trim()
                trimmed.add(1, ordering: .relaxed)
                lastTrim = .now
                smallest = look()
                if smallest > Double(max) { shed() }
            }
            if isShort.load(ordering: .relaxed) && now - lastRelief >= .seconds(1) {
                relieve()
                lastRelief = now
            }
            return share > Self.trims ? 20_000_000 : 100_000_000
        }
    }

    /// One look; answers the bytes that were seen.
    @discardableResult
    func look() -> Double {
        let bytes = resident() ?? 0
        if bytes > peak.load(ordering: .relaxed) { peak.store(bytes, ordering: .relaxed) }
        if max > 0 {
            if Double(bytes) > Double(max) * Self.refuses { isShort.store(true, ordering: .relaxed) }
            if Double(bytes) < Double(max) * Self.resumes { isShort.store(false, ordering: .relaxed) }
        }
        return Double(bytes)
    }

    /// - Throws: ``APIError`` 429 while memory is short.
    public func admit() throws(APIError) {
        guard isShort.load(ordering: .relaxed) else { return }
        bounds.refused(.memory)
        throw APIError(429, "the server is low on memory (memory.max), try again later")
    }

    public func write(to page: inout MetricsPage) {
        page.gauge("sigyn_memory_max_bytes", "The effective memory.max; 0 if disabled.", Double(max))
        page.gauge(
            "sigyn_memory_peak_bytes", "Peak resident memory; 0 if memory.max is disabled.", Double(peak.load(ordering: .relaxed)))
        page.gauge(
            "sigyn_memory_short", "1 while pushes and queries are rejected because memory is low.", isShort.load(ordering: .relaxed) ? 1 : 0
        )
        page.counter(
            "sigyn_memory_trims_total", "Times that free memory was returned to the operating system.", trimmed.load(ordering: .relaxed))
    }
}
