import AWS
import LogModel
import Logging
import ServerConfig
import ServerSupport

extension [Receiver] {
    /// Those of the settings and of `ruler.receivers_file`.
    ///
    /// - Parameter previous: a blank file, which a failed or unfinished write leaves behind, cannot remove them.
    /// - Throws: ``ConfigError`` when that file, or one that it names, cannot be read or is invalid.
    public init(_ config: Config.Ruler, replacing previous: [Receiver] = []) throws(ConfigError) {
        self = []
        var alertRelabeling: [Relabeling] = []
        var isBlank = false
        if !config.receiversFile.isEmpty {
            let text = try TextFile.read(config.receiversFile)
            (self, alertRelabeling) = try ReceiversFile(name: config.receiversFile).read(text)
            isBlank = try ConfigNode(parsing: text, file: config.receiversFile, example: "{}").isBlank
        }
        for (index, url) in config.alertmanagerURL.enumerated() {
            append(Receiver(name: "alertmanager\(index + 1)", kind: .alertmanager, url: .text(url)))
        }
        if !config.chatURL.isEmpty {
            append(Receiver(name: "chat", kind: .chat(Receiver.ChatForm(url: config.chatURL.revealed)), url: .text(config.chatURL)))
        }
        if !config.snsTopicARN.isEmpty {
            guard let receiver = Receiver(name: "sns", topic: config.snsTopicARN) else {
                throw ConfigError("ruler.sns_topic_arn", "invalid ARN \"\(config.snsTopicARN)\": expected \(Receiver.topicExample)")
            }
            append(receiver)
        }
        if !config.remoteWriteURL.isEmpty {
            append(Receiver(name: "main", kind: .remoteWrite, url: .text(config.remoteWriteURL), timeoutSeconds: 30))
        }
        if isBlank && count < previous.count {
            throw ConfigError(config.receiversFile, "the file is empty: to remove all receivers, write {}")
        }
        for (place, receiver) in enumerated() {
            let url = try receiver.url.read()
            guard receiver.kind.isMail || ReceiverURL(url).isHTTP else {
                throw ConfigError(
                    "ruler",
                    "the URL of the receiver `\(receiver.name)` must begin with http:// or https://: check ruler.*_url and the receivers file"
                )
            }
            if self[..<place].contains(where: { $0.name == receiver.name }) {
                throw ConfigError("ruler", "duplicate receiver name `\(receiver.name)`: rename one of them")
            }
            if receiver.kind == .alertmanager { self[place].relabeling = alertRelabeling }
        }
    }

    /// These are only warnings, because earlier releases start with them.
    public func warnOfMistakes(_ log: Logger) {
        for receiver in self where receiver.hasEmptyTenants {
            log.warning(
                "a receiver with empty `tenants` serves all tenants: list some, or remove the key",
                metadata: ["receiver": "\(receiver.name)"])
        }
    }
}

extension Receiver {
    static let topicExample = "arn:aws:sns:eu-west-1:123456789012:alerts"

    /// Nil unless `topic` is the ARN of an SNS topic.
    init?(name: String, topic: String) {
        let parts = topic.split(separator: ":", omittingEmptySubsequences: false)
        guard parts.count == 6, parts[0] == "arn", parts[2] == "sns", !parts.contains(""),
            parts[3].utf8.allSatisfy({ (0x61...0x7A).contains($0) || (0x30...0x39).contains($0) || $0 == 0x2D })
        else { return nil }
        let region = String(parts[3])
        self.init(
            name: name, kind: .sns(topic: topic), url: .text(Secret(url: SharedSettings().endpoint(of: "sns", region: region))),
            authorization: .signatureV4(service: "sns", region: region, profile: nil))
    }
}
