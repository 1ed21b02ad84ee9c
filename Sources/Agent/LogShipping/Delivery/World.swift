import Delivery
import LogModel
import ObjectStores

/// What the agent touches of the world besides what it reads and whom it sends to; tests hand in their own.
public struct World: Sendable {
    public var clock: WallClock
    /// 0..<1.
    public var random: @Sendable () -> Double
    /// Tells the operator one sentence.
    public var say: @Sendable (String) -> Void
    /// Where its positions and buffers lie.
    public var disk: any Disk
    /// Called on a polling source's thread whenever it has read all that it found. Tests wait for it.
    /// The argument is false while a decision about a file is outstanding.
    var onIdle: @Sendable (_ isSettled: Bool) -> Void = { _ in }

    public init(
        clock: WallClock, random: @escaping @Sendable () -> Double, say: @escaping @Sendable (String) -> Void,
        disk: any Disk = SystemDisk()
    ) {
        self.disk = disk
        self.clock = clock
        self.random = random
        self.say = say
    }

    public static let system = World(
        clock: .system, random: { Double.random(in: 0..<1) },
        say: { LogOutput.standardError.write("logship: \($0)\n") })
}
