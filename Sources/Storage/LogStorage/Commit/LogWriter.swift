import LogModel
import LogWAL
import ObjectStores

/// Where pushes are written before they are acknowledged. For one thread.
protocol LogWriter: AnyObject {
    /// Behind the last records that count.
    var end: LogPlace { get }
    /// One write takes at most so many bytes, or one push.
    var bytesMax: Int { get }
    /// For so many nanoseconds more pushes are waited for before the next write.
    var pause: Int64 { get }
    /// ``idle()`` is to be called after so many nanoseconds without a push; nil: there is no need.
    var patience: Int64? { get }
    /// The plan of the disk that it writes to; nil for a bucket.
    var plan: DiskPlan? { get }

    /// Returns when the records are as durable as was asked for.
    func write(_ records: [[UInt8]]) throws(LogFailure)
    /// Ends a write of unknown outcome: its records are there when this returns.
    func settle() throws(LogFailure)
    /// What comes next begins in a file of its own.
    func endFile()
    func idle()
}

extension LogWriter {
    var plan: DiskPlan? { nil }
}

/// Why a push could not be written to the log.
struct LogFailure: Error {
    enum Kind {
        /// Nothing of it is there, and nothing will be.
        case refused
        /// It may be there, or come to be; ``LogWriter/settle()`` sees to it.
        case unknown
        /// Another server has taken this log over: nothing is written there any more.
        case takenOver
    }

    var kind: Kind
    var message: String

    init(_ kind: Kind, _ message: String) {
        self.kind = kind
        self.message = message
    }

    init(_ error: DiskError) {
        self.init(.refused, "cannot write the WAL (\(error)): this push was not stored; free disk space or repair the disk")
    }
}
