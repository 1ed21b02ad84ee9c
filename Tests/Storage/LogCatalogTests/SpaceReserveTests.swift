import LogModel
import ObjectStores
import TestSupport
import Testing

@testable import LogCatalog

@Suite struct SpaceReserveTests {
    @Test func `spare inodes are released when they run out, and taken back when there are plenty`() throws {
        let folder = TemporaryFolder()
        let (reserve, spares) = (SpaceReserve(directory: folder.path), folder.path + "/reserve-inodes")
        for (free, isHeld) in [(1000, true), (10, true), (0, false), (10, false), (1000, true)] {
            reserve.adjustInodes(free: free)
            #expect((try? SystemDisk().list(spares))?.count == (isHeld ? 8 : nil), "\(free) free")
        }
    }
}
