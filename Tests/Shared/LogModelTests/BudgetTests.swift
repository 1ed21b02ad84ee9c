import LogModel
import Synchronization
import TestSupport
import Testing

@Suite struct BudgetTests {
    private static func failure(_ budget: Budget, _ bytes: Int, in reservation: Reservation? = nil) -> BudgetError? {
        Budget.$current.withValue(budget) {
            do throws(BudgetError) { try (reservation ?? budget.memory).reserve(bytes) } catch { return error }
            return nil
        }
    }

    @Test func `work that cannot fit alone is not told to retry`() {
        let root = MemoryPool(limit: 20 << 20)
        let pool = MemoryPool("all", limit: 10 << 20, parent: root)
        do {
            let (first, second) = (Budget(pool: pool), Budget(pool: pool, limit: (6 << 20, "one")))
            #expect(Self.failure(first, (10 << 20) + 1) == .tooLarge(setting: "all", limit: 10 << 20))
            #expect(Self.failure(first, 10 << 20) == nil)
            #expect(Self.failure(second, 1) == .busy(setting: "all"))
            #expect(Self.failure(second, 7 << 20) == .tooLarge(setting: "one", limit: 6 << 20))
            // Overhead counts at the root only, together with the rest of the same work.
            #expect(Self.failure(second, 11 << 20, in: Reservation(in: second.overhead)) == .busy(setting: "memory.max"))
            #expect(Self.failure(first, 11 << 20, in: Reservation(in: first.overhead)) == .tooLarge(setting: "memory.max", limit: 20 << 20))
            #expect(Self.failure(first, .max) != nil)
            #expect(Self.failure(Budget(pool: pool, isEssential: true), 1 << 30) == nil)
        }
        #expect(pool.usedBytes == 0 && root.usedBytes == 0)
    }

    @Test func `an oversized reservation is admitted only while it is alone`() {
        let pool = MemoryPool("pushes", limit: 100, admitsOversized: true)
        let (first, second) = (Budget(pool: pool), Budget(pool: pool))
        #expect(Self.failure(first, 80) == nil && Self.failure(first, 400) == nil)
        #expect(Self.failure(second, 1) == .busy(setting: "pushes"))
        first.memory.release(480)
        #expect(Self.failure(second, 1000) == nil)
    }

    @Test func `a cache is evicted before a reservation fails`() {
        let pool = MemoryPool(limit: 1000)
        let cached = Mutex((0..<10).map { _ in Reservation(in: pool) })
        cached.withLock { for reservation in $0 { reservation.charge(100) } }
        pool.onPressure { cached.withLock { $0.popLast() } != nil }
        #expect(Self.failure(Budget(pool: pool), 300) == nil)
        #expect((6...7).contains(cached.withLock(\.count)))
    }

    @Test(arguments: SeededRandom.seeds(10)) func `concurrent reservations stay within the limit and are all returned`(seed: UInt64) {
        let pool = MemoryPool(limit: 1 << 20)
        let held = Atomic(0)
        _ = OwnThread.map(Array(0..<UInt64(4)), threads: 4) { thread in
            var random = SeededRandom(seed: seed &+ thread)
            let reservation = Reservation(in: pool)
            for _ in 0..<2000 {
                let bytes = Int.random(in: 0...100_000, using: &random)
                if random.chance(0.5) && bytes <= reservation.bytes {
                    held.subtract(bytes, ordering: .sequentiallyConsistent)
                    reservation.release(bytes)
                } else if reservation.reserveIfPossible(bytes) {
                    let total = held.add(bytes, ordering: .sequentiallyConsistent).newValue
                    #expect(total <= pool.limit)
                }
            }
            held.subtract(reservation.bytes, ordering: .sequentiallyConsistent)
        }
        #expect(pool.usedBytes == 0)
    }

    @Test func `the first reason to stop stays, and reaches helper threads`() {
        let budget = Budget(timeout: 1)
        while budget.nanosecondsLeft != 0 {}
        let seen = Budget.$current.withValue(budget) { OwnThread.map([1, 2], threads: 2) { _ in Budget.current?.failure } }
        budget.stop(.cancelled)
        budget.setTimeout(0)
        #expect(seen == [.timedOut, .timedOut] && budget.failure == .timedOut)
    }

    @Test func `regular expressions give up once the budget is exhausted`() throws {
        let (regex, text) = (try Regex2("[ab]{999}"), String(repeating: "a", count: 5000))
        for isEssential in [false, true] {
            let budget = Budget(isEssential: isEssential)
            budget.stop(.timedOut)
            #expect(Budget.$current.withValue(budget) { regex.matches(text) } == isEssential)
        }
    }

    @Test(arguments: [
        ("[ab]*a[ab]{999}[ab]{999}[ab]{999}[^ab]", true), ("(?:(?:[ab]x?){30}){30}[ab]{999}c", true),
        (String(repeating: "[ab]", count: 3000) + "c", true), (".{1000}.{1000}", false), (#"\p{L}+ \d{1,3}(\.\d{1,3}){3}"#, false),
        ((0..<3000).map { #"10\.0\.\#($0)"# }.joined(separator: "|"), false), ("(?s)^(.{0,1000})(.{0,500})", false),
        ("(?m)^[ab]{999}[ab]{999}", true), ("^a|[ab]{999}[ab]{999}", true),
    ])
    func `only a match that may take seconds is rejected`(pattern: String, isRejected: Bool) throws {
        let (regex, budget) = (try Regex2(pattern), Budget())
        // `x` keeps the part that is searched from being slow.
        let text = String(repeating: "x", count: 256 << 10)
        _ = Budget.$current.withValue(budget) { regex.matches(text) }
        #expect(budget.failure == (isRejected ? .regexTooSlow(textBytes: 256 << 10) : nil))
        let lenient = Budget()
        Budget.$current.withValue(lenient) { Regex2.allowingSlowMatches { _ = regex.matches(text) } }
        #expect(lenient.failure == nil)
    }

    @Test func `compiling a regular expression is limited before it begins`() {
        #expect(throws: RegexError.self) { try Regex2(String(repeating: #"\p{Ogham}"#, count: 1001)) }
        #expect(throws: Never.self) { try Regex2(String(repeating: #"\\p"#, count: 1001)) }
        let budget = Budget(pool: MemoryPool(limit: 1 << 20))
        Budget.$current.withValue(budget) { _ = #expect(throws: RegexError.self) { try Regex2(String(repeating: #"\pL"#, count: 100)) } }
        #expect(budget.failure == .tooLarge(setting: "memory.max", limit: 1 << 20))
    }

    @Test func `a settled reservation holds no more than its size`() throws {
        let pool = MemoryPool()
        let reservation = Reservation(in: pool)
        try reservation.reserve(1000)
        reservation.settle(at: 990)
        #expect(pool.usedBytes == 990)
    }
}
