import LogModel
import LogParsing
import TestSupport
import Testing

@testable import LogShipping
@testable import ShipSetup

@Suite struct MaxMindDatabaseTests {
    let bytes = bytesOfFile("\(Repository.root)/Tests/Agent/LogShippingTests/Fixtures/composed.mmdb") ?? []
    let folder = TemporaryFolder()
    var path: String { "\(folder.path)/city.mmdb" }

    private func values(_ database: MaxMindDatabase, _ address: String) throws -> [String?]? {
        let paths = [
            ["country", "names", "en"], ["subdivisions", "iso_code"], ["location", "latitude"], ["location", "longitude"],
            ["autonomous_system_number"],
        ]
        return try database.values(of: address, at: paths)
    }

    private func stage(_ bytes: [UInt8]) throws -> GeoIPStage {
        File.write(bytes, path)
        let text = "targets: [{url: http://h}]\nsources: [{type: stdin, stages: [{geoip: {db: '\(path)', source: ip}}]}]"
        let config = try ConfigReader(variable: { _ in nil }, file: { bytesOfFile($0) }).read(text)
        return try #require(config.sources[0].stages.first as? GeoIPStage)
    }

    private func country(_ stage: inout GeoIPStage, _ context: StageContext) -> String? {
        var record = Record()
        record.extracted.set("ip", "192.0.2.77")
        #expect(stage.run(&record, context) == .keep)
        return record.labels["geoip_country_name"]
    }

    @Test func `addresses of both versions are found`() throws {
        let database = try MaxMindDatabase(bytes)
        #expect(try values(database, "192.0.2.77") == ["Testland", "B", "51.5", "-2", nil])
        #expect(try values(database, "2001:db8::1") == ["Testland", nil, nil, nil, "64500"])
        // The last one is 192.0.2.77 as a number.
        for absent in ["192.0.3.1", "example", "", "3221226061"] { #expect(try values(database, absent) == nil) }
    }

    @Test func `a corrupt database never crashes`() {
        var random = SeededRandom(seed: 1)
        var foundCount = 0
        var failureCount = 0
        for _ in 0..<3000 {
            var bytes = bytes
            for _ in 0..<4 { bytes[Int.random(in: bytes.indices, using: &random)] = UInt8.random(in: 0...255, using: &random) }
            do {
                if try values(MaxMindDatabase(bytes), "192.0.2.77") != nil { foundCount += 1 }
            } catch {
                failureCount += 1
            }
        }
        #expect(foundCount > 100 && failureCount > 100)
    }

    @Test(arguments: [0, 100]) func `a truncated database is a configuration error`(count: Int) {
        let error = #expect(throws: ConfigError.self) { try stage(Array(bytes.prefix(count))) }
        #expect(error?.description.contains("is not a MaxMind database") == true)
    }

    @Test func `truncating the file does not affect a loaded database`() throws {
        var stage = try stage(bytes)
        File.truncate(path)
        #expect(country(&stage, StageContext(now: 0, random: { 0 }, pause: { _ in })) == "Testland")
    }

    @Test func `a corrupt record is logged once and counted, and its line is kept`() throws {
        var bytes = bytes
        // The control byte of the string, which now claims to be longer than the file.
        bytes[try #require(bytes.firstRange(of: Array("Testland".utf8))).lowerBound - 1] = 0x5F
        var stage = try stage(bytes)
        let listener = Listener()
        let metrics = Metrics()
        let context = StageContext(now: 0, random: { 0 }, pause: { _ in }, metrics: metrics, say: listener.world.say)
        for _ in 0..<3 { #expect(country(&stage, context) == nil) }
        #expect(listener.said.count == 1 && listener.said.allSatisfy { $0.hasPrefix("cannot read the geoip city database") })
        #expect(metrics.value("logship_geoip_failures_total", [("db_type", "city")]) == 3)
    }
}
