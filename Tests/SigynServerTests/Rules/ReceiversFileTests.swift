import HTTPTransport
import LogModel
import Rules
import TestSupport
import Testing

@testable import SigynServer

@Suite struct ReceiversFileTests {
    private let folder = TemporaryFolder()

    @Test func `credentials, TLS and relabeling`() throws {
        let secret = folder.write("secret", "s3cret\n")
        let receivers = try ReceiversFile(name: "r.yaml").read(
            """
            alertmanagers:
              - {url: 'https://a/x', basic_auth: {username: u, password_file: '\(secret)'}, tls: {ca_file: ca.pem}, tenants: [t]}
            remote_write:
              - {name: far, url: 'https://b', bearer_token_file: '\(secret)', headers: {X-Team: logs}, timeout: 3s, write_relabel_configs: [{regex: pod, action: labeldrop}]}
            chats:
              - {url_file: '\(secret)', form: json, send_resolved: false}
            alert_relabel_configs: [{source_labels: [severity], regex: debug, action: drop}]
            """)
        #expect(receivers.alertmanagers[0].headers == [HTTPHeader("Authorization", "Basic dTpzM2NyZXQ=")])
        #expect(
            receivers.alertmanagers[0].tls.caFile == "ca.pem" && receivers.alertmanagers[0].isFor("t")
                && !receivers.alertmanagers[0].isFor("u"))
        let writer = receivers.writers[0]
        #expect(writer.name == "far" && writer.timeoutSeconds == 3)
        #expect(writer.headers == [HTTPHeader("Authorization", "Bearer s3cret"), HTTPHeader("X-Team", "logs")])
        #expect(Relabeling.apply(writer.relabeling, to: Labels([Label("pod", "x")])) == Labels())
        #expect(
            receivers.chats[0].receiver.url.revealed == "s3cret" && receivers.chats[0].form == .json && !receivers.chats[0].tellsResolved)
        #expect(Relabeling.apply(receivers.alertRelabeling, to: Labels([Label("severity", "debug")])) == nil)
    }

    @Test func `an address with a user becomes a header`() throws {
        var config = Config.Ruler()
        config.alertmanagerURL = ["http://us%20er:p%40ss@host:1/pre/fix/", "http://plain"].map { Secret(url: $0) }
        let receivers = try Receivers(config)
        #expect(receivers.alertmanagers.map(\.url.revealed) == ["http://host:1/pre/fix/", "http://plain"])
        #expect(receivers.alertmanagers[0].headers == [Receiver.basic("us er", "p@ss")] && receivers.alertmanagers[1].headers.isEmpty)
    }

    @Test(arguments: [
        "nonsense: 1", "alertmanagers: [{}]", "alertmanagers: [{url: x, foo: hidden}]",
        "remote_write: [{url: 'http://x', write_relabel_configs: [{regex: '('}]}]",
        "alert_relabel_configs: [{action: hashmod, target_label: a, modulus: hidden}]",
        "chats: [{url: 'http://hidden', form: pigeon}]", "remote_write: [{url: 'http://x', name: ../hidden}]",
        "alertmanagers: [{url: 'http://x', headers: {A: \"hidden\\n\"}}]",
    ])
    func `a mistake has its place, and no value that may be secret`(yaml: String) {
        let error = #expect(throws: ConfigError.self) { try ReceiversFile(name: "r.yaml").read(yaml) }
        #expect(error?.place.hasPrefix("r.yaml") == true && error?.problem.contains("hidden") == false, "\(String(describing: error))")
    }
}
