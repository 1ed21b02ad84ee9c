import Delivery
import HTTPTransport
import LogModel
import LokiAPI

/// One server to push to.
public struct TargetOptions: Sendable, Equatable {
    public var name: String
    /// `http://host:3100/loki/api/v1/push`.
    public var url: Secret
    public var headers: [HTTPHeader] = []
    /// The source of the `Authorization` header, if it is a file.
    var credentialFile: CredentialFile?
    /// The source of that header, if it is stored in AWS.
    package var credentialSecret: CredentialSecret?
    package var overrideFile: String?
    public var tls = TLSOptions()
    var proxy: Secret?
    /// Added to streams that lack them.
    var externalLabels: [Label] = []
    var sendsReports = true
    public var timeoutSeconds: Double = 30
    public var backoff = RetryPolicy.unlimited()
    /// Bytes of batches held in memory for it; a source waits when there are more.
    public var memoryBytes = 8 << 20
    /// Where batches are kept on disk; nil: in memory only.
    public var bufferFolder: String?
    /// Whether the configuration names a buffer. It then also takes the lines that AWS would retain, and those of syslog
    /// and stdin at once.
    var hasBufferSetting = false
    /// Bytes on disk; a source waits when there are more.
    public var bufferBytes = 1 << 30

    public init(name: String, url: String) {
        self.name = name
        self.url = Secret(url: url)
    }

    /// Makes Sigyn treat the pushes as an import of old logs.
    public mutating func markAsImport() { headers.append(HTTPHeader(ImportHeader.name, "1")) }

    /// Completes `http://host:3100` to the address of pushes; one with a path stays.
    public static func pushURL(_ text: String) -> String {
        guard let mark = text.firstRange(of: "://") else { return text }
        let rest = text[mark.upperBound...]
        guard let slash = rest.firstIndex(of: "/"), rest[slash...] != "/" else {
            return text.hasSuffix("/") ? "\(text)loki/api/v1/push" : "\(text)/loki/api/v1/push"
        }
        return text
    }
}
