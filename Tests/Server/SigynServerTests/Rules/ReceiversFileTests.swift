import Delivery
import HTTPTransport
import LogModel
import Rules
import TestSupport
import Testing

@testable import Ruler
@testable import ServerConfig
@testable import ServerSupport
@testable import SigynServer

@Suite struct ReceiversFileTests {
    private let folder = TemporaryFolder()

    private func request(to receiver: Receiver) throws -> HTTPRequest {
        try ReceiverConnection(receiver).http(ReceiverRequest(tenant: "t", body: []))
    }

    @Test func `credentials, TLS and relabeling`() throws {
        let secret = folder.write("secret", "s3cret\n")
        let (receivers, alertRelabeling) = try ReceiversFile(name: "r.yaml").read(
            """
            alertmanagers:
              - {url: 'https://a/x', basic_auth: {username: u, password_file: '\(secret)'}, tls: {ca_file: ca.pem}, tenants: [t]}
            remote_write:
              - {name: far, url: 'https://b', bearer_token_file: '\(secret)', headers: {x-scope-orgid: m}, timeout: 3s, write_relabel_configs: [{regex: pod, action: labeldrop}]}
              - {url: 'https://aps-workspaces.eu-west-1.amazonaws.com/workspaces/w/api/v1/remote_write', sigv4: {}}
            chats:
              - {url_file: '\(secret)', form: json, send_resolved: false}
              - {url: 'https://discord.com/api/webhooks/1/x'}
              - {url: 'https://discord.com/api/webhooks/1/x/slack'}
            sns:
              - {topic_arn: 'arn:aws:sns:us-east-2:1:alerts', sigv4: {profile: p}}
            alert_relabel_configs: [{source_labels: [severity], regex: debug, action: drop}]
            """)
        #expect(receivers.map(\.kind.title) == ["alertmanager", "remote_write", "remote_write", "json", "discord", "slack", "sns"])
        #expect(try request(to: receivers[0]).headers["authorization"] == "Basic dTpzM2NyZXQ=")
        #expect(receivers[0].tls.caFile == "ca.pem" && receivers[0].isFor("t") && !receivers[0].isFor("u"))
        #expect(receivers[1].name == "far" && receivers[1].timeoutSeconds == 3 && !receivers[3].wantsResolved)
        #expect(receivers[2].authorization == .signatureV4(service: "aps", region: "eu-west-1", profile: nil))
        #expect(receivers[6].authorization == .signatureV4(service: "sns", region: "us-east-2", profile: "p"))
        #expect(Relabeling.apply(receivers[1].relabeling, to: Labels([Label("pod", "x")])) == Labels())
        #expect(Relabeling.apply(alertRelabeling, to: Labels([Label("severity", "debug")])) == nil)

        _ = folder.write("secret", "rotated")
        let headers = try request(to: receivers[1]).headers
        #expect(
            headers["authorization"] == "Bearer rotated" && headers.filter { $0.name.lowercased() == "x-scope-orgid" }.map(\.value) == ["m"]
        )
        #expect(try request(to: receivers[3]).url == "rotated")
    }

    @Test func `matchers are a selector, or a list of which all must hold`() throws {
        let (receivers, _) = try ReceiversFile(name: "r.yaml").read(
            """
            pagerduty: [{routing_key: k, matchers: '{severity="page", team!="a"}'}]
            email: [{url: 'smtps://x', from: a@b, to: [c@d], matchers: [severity="page", team!="a"], default: true}]
            webhooks: [{url: 'http://x'}]
            """)
        #expect(receivers.map(\.name) == ["pagerduty-1", "email-1", "webhook-1"])
        #expect(receivers.map(\.kind.title) == ["pagerduty", "email", "json"])
        #expect(receivers.prefix(2).allSatisfy { $0.route.selector == #"{severity="page", team!="a"}"# })
        #expect(receivers.map(\.route.isDefault) == [false, true, false] && receivers[2].route.takesAll)
        #expect(try request(to: receivers[0]).url == "https://events.pagerduty.com/v2/enqueue")
    }

    @Test func `the later of two keys applies, and values are literal`() throws {
        let file = "url_file: '\(folder.write("url", "http://file"))'"
        let text = "url: 'http://${TEXT}'"
        let yaml = "chats: [{\(file), \(text)}, {\(text), \(file), name: null}]"
        let (receivers, _) = try ReceiversFile(name: "r.yaml").read(yaml)
        #expect(try receivers.map { try $0.url.read() } == ["http://${TEXT}", "http://file"])
        #expect(receivers.map(\.name) == ["chat-1", "null"])
    }

    @Test func `an address with a user becomes a header`() throws {
        var config = Config.Ruler()
        config.alertmanagerURL = ["http://us%20er:p%40ss@host:1/pre/fix/", "http://plain"].map { Secret(url: $0) }
        let requests = try [Receiver](config).map(request)
        #expect(requests.map(\.url) == ["http://host:1/pre/fix/", "http://plain"])
        #expect(requests.map { $0.headers["authorization"] } == ["Basic dXMgZXI6cEBzcw==", nil])
    }

    @Test func `a remote-write queue of 0.2.0 is read`() throws {
        let payload: [UInt8] = [1, 0x61, 2, 7, 8, 1, 0x62, 0]
        var bytes = Array("SGW1".utf8)
        bytes.append(uint32: CRC32C.checksum(payload))
        let disk = SimulatedDisk()
        let files = try QueueFiles(RemoteWriter.Format(), on: disk, directory: "q")
        try disk.writeWhole(bytes + payload, to: "q/00000000000000000042.write")
        #expect(try files.existing().map(\.number) == [42])
        #expect(try files.read(42) == [RemoteWriter.Request(tenant: "a", body: [7, 8]), RemoteWriter.Request(tenant: "b", body: [])])
    }

    @Test(arguments: [
        "nonsense: 1", "sns: [{topic_arn: hidden}]", "remote_write: [{url: 'http://x', sigv4: {secret_key: hidden}}]",
        "chats: [{url: 'http://x', bearer_token hidden}]",
        "chats: [{url: 'http://x', bearer_token: a,hidden}]",
        "chats: [{url: 'http://x', headers: {Authorization Bearer hidden}}]",
        "alertmanagers: [{}]", "alertmanagers: [{url: x, foo: hidden}]",
        "remote_write: [{url: 'http://x', write_relabel_configs: [{regex: '('}]}]",
        "alert_relabel_configs: [{action: hashmod, target_label: a, modulus: hidden}]",
        "chats: [{url: 'http://hidden', form: pigeon}]", "remote_write: [{url: 'http://x', name: ../hidden}]",
        "alertmanagers: [{url: 'http://x', headers: {A: \"hidden\\n\"}}]",
        "chats: [{url: 'http://hidden', matchers: {severity: page}}]", "chats: [{url: 'http://hidden', matchers: []}]",
        "chats: [{url: 'http://hidden', matchers: '{a=~\"(\"}'}]", "chats: [{url: 'http://hidden', matchers: }]",
        "chats: [{url: 'http://hidden', matchers: '{a=\"b\"} |= \"c\"'}]",
        "remote_write: [{url: 'http://hidden', default: true}]", "pagerduty: [{url: 'http://hidden'}]",
        "email: [{url: 'http://hidden', from: a@b, to: c@d}]", "email: [{url: 'smtp://u:hidden@x', from: a@b, to: c@d}]",
        "email: [{url: 'smtp://x', from: a@b}]", "email: [{url: 'smtp://x', from: a@b, to: \"c@d\\r\\nBcc: hidden\"}]",
        "email: [{url: 'smtp://x', from: a@b, to: c@d, require_tls: false, basic_auth: {username: u, password: hidden}}]",
        "email: [{url: 'smtp://x', from: a@b, to: c@d, bearer_token: hidden}]",
        "webhooks: [{url: 'http://x', body: '{\"key\": \"hidden\", \"text\": {{ .Text }}}'}]",
        "webhooks: [{url: 'http://x', body: hidden, content_type: text/csv}]",
        "webhooks: [{url: 'http://x', body: '1', headers: {content-type: hidden}}]",
    ])
    func `a mistake has its place, and no value that may be secret`(yaml: String) {
        let error = #expect(throws: ConfigError.self) { try ReceiversFile(name: "r.yaml").read(yaml) }
        #expect(error?.place.hasPrefix("r.yaml") == true && error?.problem.contains("hidden") == false, "\(String(describing: error))")
    }
}
