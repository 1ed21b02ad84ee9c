import LogModel
import Synchronization

/// How far AWS' clock is ahead of ours: what one service says of it holds for all that use the same credentials.
final class ClockCorrection: Sendable {
    private let nanoseconds = Atomic<Int64>(0)

    func now(_ clock: WallClock) -> Timestamp { clock.now() + nanoseconds.load(ordering: .relaxed) }

    func set(_ theirs: Timestamp, _ clock: WallClock) { nanoseconds.store(theirs - clock.now(), ordering: .relaxed) }
}
