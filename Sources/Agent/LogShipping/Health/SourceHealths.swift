import LogModel
import Synchronization

/// The health of each source of one configuration.
final class SourceHealths: Sendable {
    private let world: World
    private let metrics: Metrics
    private let bySource = Mutex<[String: SourceHealth]>([:])

    init(world: World, metrics: Metrics) {
        self.world = world
        self.metrics = metrics
    }

    func health(of source: String) -> SourceHealth {
        bySource.withLock { all in
            let health = all[source] ?? SourceHealth(clock: world.clock)
            all[source] = health
            return health
        }
    }

    func gaps(of source: String) -> GapReporter {
        GapReporter(source: source, health: health(of: source), metrics: metrics, say: world.say)
    }
}
