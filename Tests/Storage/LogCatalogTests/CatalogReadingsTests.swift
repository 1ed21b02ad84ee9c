import LogCatalog
import LogModel
import Testing

@Suite struct CatalogReadingsTests {
    @Test func `a request stops waiting for a catalog that hangs, and background work does not`() throws {
        let isResponding = Monitor(false)
        let readings = CatalogReadings(patience: 1_000_000) { _ = isResponding.wait { $0 ? true : nil } }
        let background = OwnThread.Job { () throws(StorageError) in try readings.read() }
        let error = #expect(throws: StorageError.self) { try Budget.$current.withValue(Budget()) { try readings.read() } }
        #expect(error?.kind == .unavailable && error?.message.contains("timed out") == true)
        isResponding.change { $0 = true }
        try background.wait()
    }
}
