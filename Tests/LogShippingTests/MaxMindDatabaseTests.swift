import TestSupport
import Testing

@testable import LogShipping

@Suite struct MaxMindDatabaseTests {
    let bytes = bytesOfFile("\(Repository.root)/Tests/LogShippingTests/Fixtures/composed.mmdb") ?? []

    private func values(_ database: MaxMindDatabase, _ address: String) -> [String?]? {
        let paths: [ArraySlice<String>] = [
            ["country", "names", "en"], ["subdivisions", "iso_code"], ["location", "latitude"], ["location", "longitude"],
            ["autonomous_system_number"],
        ]
        return database.find(address).map { record in paths.map { database.text(at: record, $0) } }
    }

    @Test func `addresses of both versions are found`() throws {
        let database = try #require(MaxMindDatabase(bytes))
        #expect(values(database, "192.0.2.77") == ["Testland", "B", "51.5", "-2", nil])
        #expect(values(database, "2001:db8::1") == ["Testland", nil, nil, nil, "64500"])
        #expect(values(database, "192.0.3.1") == nil && values(database, "example") == nil)
    }

    @Test func `a corrupt database never crashes`() {
        var (random, opened) = (SeededRandom(seed: 1), 0)
        for _ in 0..<3000 {
            var bytes = bytes
            for _ in 0..<4 { bytes[Int.random(in: bytes.indices, using: &random)] = UInt8.random(in: 0...255, using: &random) }
            if let database = MaxMindDatabase(bytes), values(database, "192.0.2.77") != nil { opened += 1 }
        }
        #expect(opened > 100)
    }
}
