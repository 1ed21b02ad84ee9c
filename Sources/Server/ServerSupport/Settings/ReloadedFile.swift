import Logging
import Synchronization

/// The last good value of a file that is reloaded while the server runs.
///
/// Every file that a load reads through ``WatchedFiles`` is watched, such as a key that it names.
public final class ReloadedFile<Value: Sendable>: Sendable {
    public struct Health: Sendable {
        /// Nil if the last load has succeeded.
        public var error: String?
        /// Not counting the initial value.
        public var loads = 0
        /// Not counting retries that fail in the same way.
        public var failures = 0

        public var isCurrent: Bool { error == nil }
    }

    public enum Outcome { case unchanged, loaded, failed }

    private let subject: String
    private let log: Logger
    private let state: Mutex<(value: Value, health: Health)>
    /// Held during a load, so that an older value never replaces a newer one.
    private let watched: Mutex<WatchedFiles>

    /// - Parameter subject: completes the log message "cannot reload".
    public init<Failure>(
        _ subject: String, log: Logger, initial: () throws(Failure) -> Value
    ) throws(Failure) {
        var files = WatchedFiles()
        let value = try files.record(initial)
        self.subject = subject
        self.log = log
        state = Mutex((value, Health()))
        watched = Mutex(files)
    }

    public var value: Value { state.withLock { $0.value } }
    public var health: Health { state.withLock { $0.health } }

    /// Changes the value without a load: an invalid file can make the previous one unsafe.
    public func restrict(_ change: (inout Value) -> Void) { state.withLock { change(&$0.value) } }

    /// Loads at startup, where an error is fatal.
    public func load<Failure>(_ read: () throws(Failure) -> Value) throws(Failure) {
        try watched.withLock { files throws(Failure) in accept(try files.record(read)) }
    }

    /// Calls `read` unless its last call has succeeded and its files are unchanged. Blocks.
    ///
    /// - Parameter isForced: always reads, and reports a known failure again, as for SIGHUP.
    @discardableResult
    public func reload(isForced: Bool, _ read: () throws -> Value) -> Outcome {
        watched.withLock { files in
            guard isForced || !health.isCurrent || !files.areUnchanged else { return .unchanged }
            let before = files
            do {
                accept(try files.record(read))
                return .loaded
            } catch {
                let reason = "\(error)"
                if !isForced && files == before && reason == health.error { return .unchanged }
                reject(reason)
                return .failed
            }
        }
    }

    private func accept(_ value: Value) {
        state.withLock { state in
            state.value = value
            state.health.error = nil
            state.health.loads += 1
        }
    }

    private func reject(_ reason: String) {
        state.withLock { state in
            state.health.error = reason
            state.health.failures += 1
        }
        log.error(
            "cannot reload \(subject), keeping what was loaded", metadata: ["error": "\(reason)"])
    }
}
