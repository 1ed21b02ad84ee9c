import Glibc

/// A reproducible source of randomness (SplitMix64): one seed, one sequence, on every machine.
///
///     var random = SeededRandom(seed: 7)
///     Int.random(in: 0..<10, using: &random)
public struct SeededRandom: RandomNumberGenerator, Sendable {
    private var state: UInt64

    public init(seed: UInt64) {
        state = seed
    }

    public mutating func next() -> UInt64 {
        state &+= 0x9e37_79b9_7f4a_7c15
        var z = state
        z = (z ^ (z >> 30)) &* 0xbf58_476d_1ce4_e5b9
        z = (z ^ (z >> 27)) &* 0x94d0_49bb_1331_11eb
        return z ^ (z >> 31)
    }

    /// Whether seeded tests run with all their seeds, as in `make check SUITE=all`, which the nightly workflow runs.
    public static let isThorough = getenv("SIGYN_TEST_ALL_SEEDS") != nil || getenv("SIGYN_TEST_LONG") != nil

    /// Returns `count` consecutive seeds in a thorough run, and otherwise always the first eighth of them, but at least four if there are four.
    public static func seeds(_ count: Int, from first: UInt64 = 1) -> [UInt64] {
        let used = isThorough ? count : min(count, max(4, count / 8))
        return (0..<UInt64(used)).map { first &+ $0 }
    }

    /// Returns `count` consecutive seeds in a thorough run, and otherwise `byDefault`. It is for an expensive test, whose default seeds
    /// must reach each variant that depends on the seed.
    public static func seeds(_ count: Int, from first: UInt64 = 1, byDefault: [UInt64]) -> [UInt64] {
        isThorough ? seeds(count, from: first) : byDefault
    }

    /// True once in `n` times.
    public mutating func oneIn(_ n: Int) -> Bool {
        Int.random(in: 0..<n, using: &self) == 0
    }

    /// True with the given probability, 0 to 1.
    public mutating func chance(_ probability: Double) -> Bool {
        Double.random(in: 0..<1, using: &self) < probability
    }
}
