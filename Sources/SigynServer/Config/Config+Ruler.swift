import LogModel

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
        public var chatResendDelay: Int64 = 4 * 3600 * .nanosecondsPerSecond
        public var receiversFile = ""
        public var directory = ""
        public var pollInterval: Int64 = 10 * .nanosecondsPerSecond
        public var batchSendDeadline: Int64 = 5 * .nanosecondsPerSecond
        public var queueMax = 1 << 30
        public var catchUpMax: Int64 = 3600 * .nanosecondsPerSecond
        public var catchUpDelay: Int64 = 10 * .nanosecondsPerSecond
    }
}
