import LogModel
import TestSupport
import Testing

@Suite struct FileLockTests {
    @Test func `a second unlock does not release the lock that has reused the descriptor`() throws {
        let folder = TemporaryFolder()
        let path = folder.path + "/lock"
        let first = try #require(try FileLock(path))
        first.unlock()
        let second = try #require(try FileLock(path))
        first.unlock()
        #expect(try FileLock(path) == nil)
        second.unlock()
    }
}
