import Testing

@testable import LogStorage

struct PaceTests {
    @Test(arguments: [(0, 0), (16, 0), (40, 250), (64, 500), (900, 500)])
    func `behind late flushes a push waits by how full the head is`(headBytes: Int, milliseconds: Int) {
        #expect(LogCommitter.pause(headBytes: headBytes, of: 64) == Int64(milliseconds) * 1_000_000)
    }
}
