import LogModel
import ObjectStores
import TestSupport
import Testing

@testable import ServerConfig
@testable import SigynServer

@Suite struct DiskDiagnosisTests {
    private let folder = TemporaryFolder()

    private func problems(_ yaml: String, bucket: Bool = false, freeMiB: Int, inodes: Int = .max) throws -> String {
        let storage = "storage: {directory: '\(folder.path)', head_max: 16MiB, store: '\(bucket ? "s3://logs/a" : "")'}\n"
        let config = try LoadedConfig(file: (storage + yaml, "s.yaml")).config
        let space = FileSystemSpace(sizeBytes: 20 << 30, freeBytes: freeMiB << 20, freeInodes: inodes)
        let findings = try DiskDiagnosis(config, space: space).findings.filter { $0.grade != .fine }
        return findings.map { "\($0.grade.rawValue): \($0.text)" }.joined(separator: "\n")
    }

    private func fill(_ name: String) throws {
        var random = SeededRandom(seed: 1)
        try SystemDisk().makeDirectory(folder.path + "/" + name)
        let noise = (0..<(1 << 16)).map { _ in UInt8(truncatingIfNeeded: random.next()) }
        let file = try SystemDisk().create(folder.path + "/" + name + "/file")
        for _ in 0..<48 { try file.append(noise) }
    }

    @Test func `limits that do not fit are named`() throws {
        #expect(try problems("retention: {size_max: 1GiB}", freeMiB: 2000) == "")
        #expect(try problems("retention: {size_max: 1800MiB}", freeMiB: 2000).contains("retention.size_max 1800MiB"))
        #expect(try problems("limits: {max_stored_bytes: 3GiB}", freeMiB: 2000).contains("limits.max_stored_bytes 3072MiB"))
        #expect(try problems("audit: {size_max: 3GiB}", freeMiB: 2000).contains("audit.size_max 3072MiB"))
        #expect(try problems("retention: {size_max: 1000GiB}\ns3: {cache_size: 1GiB}", bucket: true, freeMiB: 2000) == "")
        #expect(try problems("", bucket: true, freeMiB: 2000).contains("s3.cache_size 10240MiB"))
    }

    @Test func `a full disk names the cache and its setting`() throws {
        try fill("cache")
        let text = try problems("retention: {period: 30d}", bucket: true, freeMiB: 10)
        #expect(text.hasPrefix("wrong") && text.contains("cache/ 3MiB") && text.contains("lower s3.cache_size"), "\(text)")
        #expect(!text.contains("retention"))
        #expect(try problems("", bucket: true, freeMiB: 255).contains("until the server shrinks its cache"))
    }

    @Test func `a full disk names the segments, and no setting that is set already`() throws {
        try fill("segments")
        let text = try problems("retention: {period: 30d}", freeMiB: 10)
        #expect(text.contains("segments/ 3MiB") && text.contains("set retention.size_max, or shorten retention.period"), "\(text)")
    }

    @Test func `exhausted inodes are wrong`() throws {
        #expect(try problems("", freeMiB: 2000, inodes: 0).hasPrefix("wrong: the file system of \(folder.path) has only 0 inodes"))
        #expect(try problems("", freeMiB: 2000, inodes: 500).hasPrefix("warning"))
    }
}
