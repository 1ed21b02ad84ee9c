import LogModel
import TestSupport
import Testing

@testable import ObjectStores

@Suite struct ReadSchedulingTests {
    private var queue = ReadQueue<String>(requestsMax: 8, bytesMax: 100)

    private mutating func add(_ job: String, tenant: String = "t", query: Int = 0, bytes: Int = 1, isUrgent: Bool = false) {
        queue.add(ReadQueue.Entry(job: job, owner: ReadQueue.Owner(tenant: tenant, query: query), bytes: bytes), isUrgent: isUrgent)
    }

    private mutating func startAll() -> [ReadQueue<String>.Entry] {
        var started: [ReadQueue<String>.Entry] = []
        while let entry = queue.start() { started.append(entry) }
        return started
    }

    @Test mutating func `a busy tenant leaves a slot to others, and gives way until they are even`() {
        for _ in 0..<50 { add("busy") }
        let busy = startAll()
        for _ in 0..<50 { add("other", tenant: "u") }
        var next = startAll()
        for entry in busy.prefix(3) {
            queue.finish(entry)
            next += startAll()
        }
        #expect(busy.count == 7 && next.map(\.job) == ["other", "other", "other", "other"])
    }

    @Test mutating func `queries take turns, and an urgent read precedes the read-ahead`() {
        for job in ["a1", "a2"] { add(job, query: 1) }
        for job in ["b1", "b2"] { add(job, query: 2) }
        add("a0", query: 1, isUrgent: true)
        let jobs = startAll().map(\.job)
        #expect(jobs == ["b1", "a0", "b2", "a1", "a2"])
    }

    @Test mutating func `running bytes are bounded, and an oversized read runs alone`() {
        for bytes in [60, 30, 500, 1] { add("", bytes: bytes) }
        var rounds: [[Int]] = []
        while queue.waiting > 0 {
            let started = startAll()
            for entry in started { queue.finish(entry) }
            rounds.append(started.map(\.bytes))
        }
        #expect(rounds == [[60, 30], [500], [1]])
    }

    @Test func `the waiting reads of a cancelled query never start`() throws {
        let (scheduler, isOpen, fetched, budget) = (ReadScheduler(requestsMax: 1, bytesMax: 100), Monitor(false), Monitor(0), Budget())
        let first = scheduler.submit(bytes: 1) { isOpen.wait { $0 ? [1] : nil } ?? [] }
        let cancelled = Budget.$current.withValue(budget) {
            scheduler.submit(bytes: 1) { [UInt8(fetched.change { exchange(&$0, with: 1) })] }
        }
        budget.stop(.cancelled)
        isOpen.change { $0 = true }
        #expect(try first.wait() == [1])
        #expect(throws: ObjectStoreError.self) { try cancelled.wait() }
        #expect(fetched.withLock { $0 } == 0)
    }

    private final class CountingReader: ObjectReader {
        let bytes = (0..<1 << 20).map { UInt8($0 % 251) }
        let reads = Monitor<[Range<Int>]>([])

        func size() -> Int { bytes.count }

        func read(at offset: Int, into buffer: UnsafeMutableRawBufferPointer) {
            reads.change { $0.append(offset..<offset + buffer.count) }
            buffer.copyBytes(from: bytes[offset..<offset + buffer.count])
        }
    }

    @Test func `neighbouring ranges are read with one request`() throws {
        let inner = CountingReader()
        let reader = ScheduledReader(inner, scheduler: ReadScheduler(requestsMax: 4, bytesMax: 1 << 30))
        let ranges = [5000..<6000, 900_000..<900_100, 10..<20]
        let held = reader.prefetch(ranges)
        for range in ranges { #expect(try reader.read(range) == Array(inner.bytes[range])) }
        #expect(Set(inner.reads.withLock { $0 }) == [10..<6000, 900_000..<900_100])
        withExtendedLifetime(held) {}
    }

    @Test(.slow) func `a read succeeds while other threads release their prefetches`() {
        let (inner, results) = (CountingReader(), Monitor<[Bool]>([]))
        let reader = ScheduledReader(inner, scheduler: ReadScheduler(requestsMax: 4, bytesMax: 1 << 30))
        for thread in 0..<4 {
            OwnThread.start {
                let range = thread * 10..<thread * 10 + 10
                let isCorrect = (0..<20_000).allSatisfy { _ in
                    withExtendedLifetime(reader.prefetch([range])) { (try? reader.read(range)) == Array(inner.bytes[range]) }
                }
                results.change { $0.append(isCorrect) }
            }
        }
        #expect(results.wait { $0.count == 4 ? $0 : nil } == [true, true, true, true])
    }

    @Test func `a cancelled query that shares a prefetch does not cancel its owner`() async {
        let reader = ScheduledReader(CountingReader(), scheduler: ReadScheduler(requestsMax: 4, bytesMax: 1 << 30))
        let owner = Budget()
        let held = Budget.$current.withValue(owner) { reader.prefetch([0..<100]) }
        let shared = await Task {
            withUnsafeCurrentTask { $0?.cancel() }
            return Budget.$current.withValue(Budget()) { reader.prefetch([10..<20]) }
        }.value
        #expect(owner.failure == nil)
        #expect(shared[0] != nil && shared[0] === held[0])
    }
}
