import LogModel

/// The section `server` of the configuration.
public struct ServerSettings: Sendable, Equatable {
    public var listen = "127.0.0.1:3100"
    public var otlpGRPC = false
    public var otlpGRPCPort = 4317
    public var logLevel = "info"
    public var pushBodyMax = 100 << 20
    public var pushDecodedMax = 256 << 20
    public var pushInFlightMax = 256 << 20
    public var formBodyMax = 10 << 20
    public var readBuffer = 256 << 10
    public var decompressionRatioMax = 250
    /// Room for the longest query, 128 KiB, which percent-encoding can triple.
    public var headerBytesMax = 1 << 20
    public var headerTimeout: Int64 = 30 * .nanosecondsPerSecond
    public var bodyRateMin = 1 << 10
    public var bodyRateWindow: Int64 = 10 * .nanosecondsPerSecond
    public var writeTimeout: Int64 = 60 * .nanosecondsPerSecond
    public var connectionsMax = 10_000
    public var connectionsPerAddressMax = 0
    /// Sites whose pages may do what only our own may.
    public var originsAllowed: [String] = []
    public var hostsAllowed: [String] = []
    public var page = true
    public var pushURL = ""
    public var idleTimeout: Int64 = 300 * .nanosecondsPerSecond
    public var stopTimeout: Int64 = 5 * .nanosecondsPerSecond
    public var reloadInterval: Int64 = 5 * .nanosecondsPerSecond

    public init() {}
}

/// The section `tls` of the configuration.
public struct TLSSettings: Sendable, Equatable {
    public var certificateFile = ""
    public var keyFile = ""
    public var clientCAFile = ""
    public var clientCertificate = "required"
    public var localClients = "required"
    public var versionMin = "1.2"

    public var isOn: Bool { !certificateFile.isEmpty }

    public init() {}
}
