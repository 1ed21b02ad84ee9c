import LogModel
import ServerSupport

extension Config {
    public struct Ruler: Sendable, Equatable {
        public var enableAPI = true
        public var evaluationInterval: Int64 = 60 * .nanosecondsPerSecond
        public var resendDelay: Int64 = 60 * .nanosecondsPerSecond
        public var externalURL = ""
        public var externalLabels: [String] = []
        public var datasourceUID = ""
        public var alertmanagerURL: [Secret] = []
        public var remoteWriteURL = Secret("")
        public var chatURL = Secret("")
        public var snsTopicARN = ""
        public var chatResendDelay: Int64 = 4 * 3600 * .nanosecondsPerSecond
        public var receiversFile = ""
        public var directory = ""
        public var pollInterval: Int64 = 10 * .nanosecondsPerSecond
        public var batchSendDeadline: Int64 = 5 * .nanosecondsPerSecond
        public var queueMax = 1 << 30
        public var waitForLateLines = true
        public var catchUpMax: Int64 = 3600 * .nanosecondsPerSecond
    }
}

extension Config.Ruler {
    /// `external_url` without a slash at its end.
    public var externalBase: String { externalURL.hasSuffix("/") ? String(externalURL.dropLast()) : externalURL }

    public var externalLabelSet: Labels {
        Labels(
            externalLabels.map { text in
                let name = text.prefix { $0 != "=" }
                return Label(String(name), String(text.dropFirst(name.count + 1)))
            })
    }
}

extension Config {
    /// The address of the web UI in notifications.
    public var pageURL: String {
        guard ruler.externalURL.isEmpty else { return ruler.externalBase }
        let scheme = tls.certificateFile.isEmpty ? "http://" : "https://"
        guard let listen = ListenAddress(server.listen), ["0.0.0.0", "::", ""].contains(listen.host) else { return scheme + server.listen }
        return "\(scheme)\(LocalAddress.machineName):\(listen.port)"
    }
}
