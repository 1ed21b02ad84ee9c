import HTTPTransport
import LogModel
import LogParsing
import TestSupport
import Testing

@testable import LogShipping
@testable import ShipSetup

@Suite struct ConfigTests {
    @Test func `targets have credentials, tenants and certificates`() throws {
        let config = try Configuration.read(
            """
            labels: {env: "${ENV:-dev}", host: "${HOST}", literal: "$${HOST}"}
            targets:
              - url: http://h:3100
                tenant: t
                basic_auth: {username: u, password_file: /secret}
                tls: {ca_file: ca.pem, cert_file: c.pem, key_file: k.pem}
              - name: second
                url: https://other/loki/api/v1/push
                bearer_token: abc
                buffer: {bytes: 1MiB}
            sources: [{type: stdin}]
            """, variables: ["HOST": "web-1"], files: ["/secret": "pass\n"])
        #expect(config.targets[0].url.revealed == "http://h:3100/loki/api/v1/push")
        #expect(config.targets[0].headers == [HTTPHeader("X-Scope-OrgID", "t"), HTTPHeader("Authorization", "Basic dTpwYXNz")])
        #expect(config.targets[0].tls == TLSOptions(caFile: "ca.pem", certificateFile: "c.pem", keyFile: "k.pem"))
        #expect(config.targets[1].url.revealed == "https://other/loki/api/v1/push")
        #expect(config.targets[1].headers == [HTTPHeader("Authorization", "Bearer abc")])
        #expect(config.targets[1].bufferBytes == 1 << 20)
        #expect(Labels(config.sources[0].labels).description == #"{env="dev", host="web-1", literal="${HOST}"}"#)
    }

    @Test(
        arguments: [
            ("targets: []", "targets is missing"), ("targets: [{url: ftp://h}]", "http://"),
            ("targets: [{url: http://h, typo: 1}]", "targets[0].typo is an unknown key"),
            ("a: 1", "targets is missing"), ("targets: [{url: http://h}]\nsources: [{type: x}]", "file, stdin, syslog"),
            ("targets: [{url: http://h}]\nsources: [{type: file}]", "paths is missing"), ("- 1", "mapping"), ("", "empty"),
            ("targets: [{url: http://h}, {url: http://h, name: main}]", "already used"),
            ("sources: [{type: syslog, udp: 127.0.0.1}]\ntargets: [{url: http://h}]", "udp must be host:port"),
            ("sources: [{type: sqs, queue_url: logs}]\ntargets: [{url: http://h}]", "queue_url must be an http"),
            ("sources: [{type: s3, bucket: 's3://a/b'}]\ntargets: [{url: http://h}]", "bucket must be a bucket name"),
            ("targets: [{url: '${NOPE}'}]", "variable NOPE"),
            ("targets: [{url: http://h, timeout: soon}]", "duration"), ("targets: [{url: http://h, memory: big}]", "size"),
            ("targets: [{url: http://h}]\nlabels: {a-b: c}", "not a valid label name"),
            ("targets: [{url: http://h}]\nsources:\n  - type: s3\n    bucket: b\n    records: {client_ip: hash}", "hash_key is missing"),
        ])
    func `mistakes are told with line and key`(text: String, reason: String) {
        let error = #expect(throws: ConfigError.self) { try Configuration.read(text) }
        #expect(error?.description.contains(reason) == true, "\(error?.description ?? "")")
    }

    @Test func `merge keys, booleans and sizes are spelled as for the server`() throws {
        let config = try Configuration.read(
            """
            shutdown_timeout: 200y
            targets:
              - &first {url: http://a, tls: {insecure_skip_verify: True}, buffer: {bytes: 1TiB}}
              - {<<: *first, url: http://b}
            """)
        #expect(config.targets.map(\.bufferBytes) == [1 << 40, 1 << 40] && config.targets[1].tls.skipsVerification)
        #expect(config.targets[1].url.revealed.hasPrefix("http://b/") && config.shutdownSeconds == 100 * 365 * 86_400)
    }

    @Test(
        arguments: [
            (Array("labels: {a: ü}".utf8), nil), ([0xEF, 0xBB, 0xBF] + Array("labels: {a: ü}".utf8), nil),
            ([0xFF, 0xFE] + "labels: {a: ü}".utf16.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] }, nil),
            (Array("# one\nlabels: {a: ".utf8) + [0xFC, 0x7D], "line 2 is not valid UTF-8"), (Array("a\0b\0".utf8), "UTF-16"),
        ] as [([UInt8], String?)])
    func `a file in an old code page is refused, in UTF-16 it is read`(bytes: [UInt8], fault: String?) {
        do throws(ConfigError) { #expect(try ConfigError.text(of: bytes) == "labels: {a: ü}" && fault == nil) } catch {
            #expect(error.description.contains(fault ?? "-"), "\(error)")
        }
    }

    @Test func `the page of all settings is made of the tables that read them`() throws {
        #expect(
            try #require(Repository.text("docs/reference/logship-configuration.md")) == ConfigPage.markdown,
            "run: logship check --markdown > docs/reference/logship-configuration.md")
    }

    @Test func `the example of every setting is read`() throws {
        let config = try Configuration.read(try #require(Repository.text("config/logship.yaml")))
        #expect(config.sources.map(\.name) == ["apps", "network"])
        #expect(config.sources[0].stages.count == 3 && config.sources[0].stages[0] is DetectStage)
    }

    @Test func `every reason why something is left out is documented, and no other`() throws {
        let text = try #require(Repository.text("docs/reference/logship.md"))
        func names(below heading: String) -> Set<String> {
            let rows = text.split(separator: heading + "\n")[1].split(separator: "\n", omittingEmptySubsequences: false).prefix {
                $0.hasPrefix("|")
            }
            return Set(
                rows.flatMap { row in
                    let cell = row.split(separator: "|")[0].split(separator: "`", omittingEmptySubsequences: false)
                    return stride(from: 1, to: cell.count, by: 2).map { String(cell[$0]) }
                })
        }
        #expect(names(below: "| `logship_dropped_entries_total{reason=}` | |") == Set(DropReason.allCases.map(\.rawValue)))
        #expect(names(below: "| `logship_skipped_objects_total{reason=}` | |") == Set(SkipReason.allCases.map(\.rawValue)))
    }

    @Test(arguments: [
        (["a/"], ["a/"]), (["x/{yyyy}/{MM}/{dd}/"], ["x/2026/02/28/", "x/2026/03/01/", "x/2026/03/02/"]),
        (["{yyyy}-{MM}"], ["2026-02", "2026-03"]),
    ])
    func `dates in prefixes`(prefixes: [String], expanded: [String]) {
        // 2026-02-28T12:00:00Z to 2026-03-01T12:00:00Z
        let from = 1_772_280_000 * Timestamp.nanosecondsPerSecond
        #expect(DatedPrefix.expand(prefixes, from: from, to: from + UTCDay.nanoseconds) == expanded)
    }
}
