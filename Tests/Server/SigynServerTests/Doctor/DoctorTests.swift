import Glibc
import LogModel
import TestSupport
import Testing

@testable import ServerConfig
@testable import SigynServer

@Suite struct DoctorTests {
    private func findings(_ yaml: String, now: Timestamp = 1_790_000_000_000_000_000) throws -> [Doctor.Finding] {
        var doctor = Doctor(try LoadedConfig(file: (yaml, "s.yaml")), clock: WallClock { now })
        doctor.run()
        return doctor.findings
    }

    private func texts(_ findings: [Doctor.Finding], _ grade: Doctor.Finding.Grade) -> String {
        findings.filter { $0.grade == grade }.map(\.text).joined(separator: "\n")
    }

    @Test func `a new server has nothing wrong, and no folder is made`() throws {
        let folder = TemporaryFolder()
        let found = try findings("storage: {directory: '\(folder.path)/data'}")
        #expect(texts(found, .wrong) == "")
        #expect(texts(found, .fine).contains("will be created"))
        #expect(access(folder.path + "/data", F_OK) != 0)
    }

    @Test func `each file that the configuration names is read`() throws {
        let folder = TemporaryFolder()
        let bad = folder.write("bad.yaml", "nonsense: 1")
        let found = texts(
            try findings(
                """
                storage: {directory: '\(folder.path)'}
                auth: {credentials_file: '\(bad)'}
                limits: {per_tenant_override_config: '\(folder.path)/none'}
                ruler: {receivers_file: '\(bad)'}
                tls: {certificate_file: '\(bad)', key_file: '\(bad)'}
                """), .wrong)
        for word in ["credentials", "none: cannot be read", "alertmanagers", "certificates"] { #expect(found.contains(word), "\(found)") }
    }

    @Test func `a disk without room, an open door and a missing place are named`() throws {
        let folder = TemporaryFolder()
        #expect(texts(try findings("storage: {directory: '\(folder.path)', disk_reserve: 1000000GB}"), .wrong).contains("disk_reserve"))
        #expect(texts(try findings("storage: {directory: '\(folder.path)/a/b/c'}"), .wrong).contains("does not exist"))
        #expect(
            texts(try findings("server: {listen: ':3100'}\nauth: {required: false}\nstorage: {directory: '\(folder.path)'}"), .warning)
                .contains("no authentication"))
    }

    @Test func `segments that the catalog names must be there`() throws {
        let folder = TemporaryFolder()
        let released = Repository.root + "/Tests/Storage/LogStorageTests/Fixtures/released"
        let copied = try ChildProcess(
            "/bin/cp", ["-r", released, folder.path + "/data"], output: folder.path + "/o", error: folder.path + "/e")
        #expect(copied.wait() == .status(0))
        let yaml = "storage: {directory: '\(folder.path)/data'}"
        #expect(texts(try findings(yaml), .fine).contains("all 1 segments"))
        // Its newest line is of 2023.
        #expect(texts(try findings(yaml, now: 1_600_000_000_000_000_000), .warning).contains("future"))
        rename(folder.path + "/data/segments/0000000000000001.seg", folder.path + "/data/segments/renamed")
        #expect(texts(try findings(yaml), .wrong).contains("segments/0000000000000001.seg"))
        // An empty directory may be the wrong one.
        unlink(folder.path + "/data/segments/renamed")
        #expect(texts(try findings(yaml), .wrong).contains("none of the 1 segments"))
    }
}
