import LogModel
import LogSegments
import LogStorage
import LokiAPI
import ServerSupport

/// The effective configuration. Sizes in bytes, durations in nanoseconds.
///
/// The initial values here are the defaults; ``SettingsTable`` gives each its key, unit and sentence, and everything else
/// (YAML, environment, `sigyn check`, `/config`, docs/reference/configuration.md) is derived from that table.
public struct Config: Sendable, Equatable {
    public var authEnabled = false
    public var server = Server()
    public var tls = TLS()
    public var auth = Auth()
    public var oidc = OIDC()
    public var storage = Storage()
    public var s3 = S3()
    public var catalog = Catalog()
    public var cluster = Cluster()
    public var wal = WAL()
    public var retention = Retention()
    public var backup = Backup()
    public var deletes = Deletes()
    public var query = Query()
    public var memory = Memory()
    public var ruler = Ruler()
    public var audit = Audit()
    public var usage = Usage()
    public var series = Series()
    public var limits = Limits()

    public init() {}

    public var hasAuthentication: Bool { !auth.credentialsFile.isEmpty || oidc.isOn }

    /// Whether the server is closed even while its store has no users or tokens (decision 0115).
    public var requiresAccounts: Bool {
        guard auth.required == "auto" else { return auth.required == "true" }
        let isLocal = !auth.isPackaged && ListenAddress(server.listen)?.isLoopback == true
        return !isLocal && !hasAuthentication
    }

    public typealias Server = ServerSettings
    public typealias TLS = TLSSettings

    public struct Auth: Sendable, Equatable {
        public var credentialsFile = ""
        public var required = "auto"
        /// The settings are from the package's file, which an upgrade never replaces.
        var isPackaged = false
        public var readyOpen = true
        public var metricsOpen = false
    }

    public struct Storage: Sendable, Equatable {
        static let options = StorageOptions()

        public var directory = "data"
        public var store = ""
        public var headMax = options.headBytesMax
        public var headAgeMax = options.headAgeMax
        public var headsWaitingMax = options.sealedHeadsMax
        public var pushQueueMax = options.queueBytesMax
        public var blockSize = options.segments.blockBytes
        public var compressionLevel = Int(options.segments.compressionLevel)
        public var mergeSegmentsMin = options.mergeSegmentsMin
        public var mergeMax = options.mergeBytesMax
        public var daySettleTime = options.daySettleTime
        public var maintenanceInterval = options.maintenanceInterval
        public var directoryCache = options.directoryCacheBytes
        public var blockCache = options.blockCacheBytes
        public var diskReserve = options.diskReserveBytes
    }

    public struct S3: Sendable, Equatable {
        public var region = ""
        public var endpoint = ""
        public var addressing = "auto"
        public var caFile = ""
        public var connectionsMax = 96
        public var timeout: Int64 = 30 * .nanosecondsPerSecond
        public var stallTimeout: Int64 = 10 * .nanosecondsPerSecond
        public var attemptsMax = 4
        public var hedgeAfter: Int64 = .nanosecondsPerSecond
        public var partSize = 16 << 20
        public var cacheDirectory = ""
        public var cacheSize = 10 << 30
        public var orphanGrace: Int64 = 3600 * .nanosecondsPerSecond
        public var encryption = "bucket"
        public var kmsKeyID = ""
        public var storageClass = "STANDARD"
        public var contentMD5 = false
    }

    public struct Catalog: Sendable, Equatable {
        public var store = ""
        public var endpoint = ""
        public var region = ""
    }

    public struct Cluster: Sendable, Equatable {
        public var listen = "0.0.0.0:3101"
        public var address = ""
        public var headTimeout: Int64 = .nanosecondsPerSecond
        public var deadAfter: Int64 = 30 * .nanosecondsPerSecond
        public var headsMax = Storage.options.othersBytesMax
        public var distributeAbove = 256 << 20
        public var partialAnswers = false
    }

    public struct WAL: Sendable, Equatable {
        public var ack = "auto"
        public var objectInterval = Storage.options.logObjectInterval
        public var objectFull = Storage.options.logObjectFullBytes
        public var objectMax = Storage.options.logObjectBytesMax
        public var sync = "always"
        public var syncInterval: Int64 = .nanosecondsPerSecond
    }

    public struct Retention: Sendable, Equatable {
        public var period: Int64 = 0
        public var sizeMax = 0
        public var gracePeriod = Storage.options.retentionGrace
    }

    public struct Deletes: Sendable, Equatable {
        public var enabled = true
        public var cancelPeriod: Int64 = 24 * 3600 * .nanosecondsPerSecond
    }

    public struct Query: Sendable, Equatable {
        public var threads = 0
        public var concurrentMax = 16
        public var bytesInFlightMax = 4 << 30
        public var queueMax = 200
        public var memoryMax = 1 << 30
        public var partsCache = 16 << 20
        public var multiTenantQueriesEnabled = false
        public var tailMaxDuration: Int64 = 3600 * .nanosecondsPerSecond
        public var tailBuffer = 8 << 20
    }

    public struct Memory: Sendable, Equatable {
        /// 0 is no bound.
        public var max = 0
        /// `max` is derived from the cgroup or the machine when the configuration is loaded.
        public var isAuto = true
    }

    /// Loki's names; rates are in MiB as there.
    public struct Limits: Sendable, Equatable {
        public var ingestionRateMB = 512.0
        public var ingestionBurstSizeMB = 1024.0
        public var perStreamRateLimit = 512 << 20
        public var perStreamRateLimitBurst = 1 << 30
        public var maxGlobalStreamsPerUser = 100_000
        public var maxStreamsPerUser = 0
        public var enforcedLabels: [String] = []
        public var dailyIngestionQuota = 0
        public var maxStoredBytes = 0
        /// What a push is held against.
        public var push = PushLimits()
        /// Pushes are refused up to this time; `.min` is never.
        public var blockIngestionUntil = Timestamp.min
        public var blockIngestionStatusCode = 260
        /// Path of the file with the settings of single tenants; empty: there is none.
        public var perTenantOverrideConfig = ""
        public var perTenantOverridePeriod: Int64 = 10 * .nanosecondsPerSecond
        public var maxEntriesLimitPerQuery = 5000
        public var maxQueryLength: Int64 = 0
        public var maxQueryRange: Int64 = 0
        public var maxQueryLookback: Int64 = 0
        public var maxQuerySeries = 500
        public var maxQueryBytesRead = 0
        public var maxQueryMemory = 256 << 20
        public var maxStreamsMatchersPerQuery = 1000
        public var requiredLabels: [String] = []
        public var minimumLabelsNumber = 0
        /// Only the overrides file sets these two.
        public var blockedQueries: [BlockedQuery] = []
        public var areQueriesDisabled = false
        public var deletionMode = "filter-and-delete"
        public var maxConcurrentTailRequests = 10
        public var volumeEnabled = true
        public var volumeMaxSeries = 1000
        public var queryTimeout: Int64 = 60 * .nanosecondsPerSecond
        public var rulerMaxRulesPerRuleGroup = 0
        public var rulerMaxRuleGroupsPerTenant = 1000
    }
}
