import TestSupport
import Testing

@testable import LogShipping

@Suite struct FileWatchTests {
    /// Without the rescan, a file that is created between a listing and the watch waits for the next sweep.
    @Test func `the first watch of a directory asks for one more scan`() {
        let folder = TemporaryFolder(isolated: true)
        let watch = FileWatch()
        #expect(watch.watch(folder: folder.path))
        #expect(watch.takeChanges().names)
        #expect(watch.watch(folder: folder.path))
        #expect(!watch.takeChanges().names)
    }
}
