import Glibc
import LogModel

/// A program's own messages on their way to stderr.
///
/// A command waits for its reader. A daemon calls ``startQueue(notice:)``, so that a reader that stalls costs messages and blocks nothing.
public final class LogOutput: Sendable {
    /// Returns the line that reports a number of dropped messages.
    public typealias Notice = @Sendable (Int) -> String

    private struct State {
        var isQueued = false
        var waiting: [String] = []
        var waitingBytes = 0
        /// The messages that were dropped after those in `waiting`.
        var gap = 0
        var dropped = 0
        var isWriting = false

        var isIdle: Bool { !isWriting && waiting.isEmpty && gap == 0 }
    }

    public static let standardError = LogOutput(descriptor: STDERR_FILENO)

    /// A message waits this long for an idle writer, so that it is normally out before a crash can follow it.
    private static let writeWait: Int64 = 20_000_000
    private static let exitWait: Int64 = 400_000_000

    private let descriptor: Int32
    private let bytesMax: Int
    private let state = Monitor(State())

    init(descriptor: Int32, bytesMax: Int = 1 << 20) {
        self.descriptor = descriptor
        self.bytesMax = bytesMax
    }

    /// The messages that did not fit into the queue, or could not be written.
    public var droppedCount: Int { state.withLock { $0.dropped } }

    /// Hands later messages to a thread of their own.
    public func startQueue(notice: @escaping Notice) {
        if state.withLock({ exchange(&$0.isQueued, with: true) }) { return }
        OwnThread.start { self.drain(notice) }
    }

    /// - Parameters:
    ///   - text: includes its line feed.
    ///   - isLast: it says why the program ends, and is accepted by a full queue.
    public func write(_ text: String, isLast: Bool = false) {
        let wasIdle = state.change { state -> Bool? in
            guard state.isQueued else { return nil }
            let wasIdle = state.isIdle
            let fits = state.gap == 0 && (state.waiting.isEmpty || state.waitingBytes + text.utf8.count <= bytesMax)
            if fits || isLast {
                state.waiting.append(text)
                state.waitingBytes += text.utf8.count
            } else {
                state.gap += 1
                state.dropped += 1
            }
            return wasIdle
        }
        switch wasIdle {
        case nil: _ = send(text)
        case true?: flush(within: Self.writeWait)
        case false?: break
        }
    }

    /// Gives the queued messages a moment, before the process ends.
    public func flushBeforeExit() { flush(within: Self.exitWait) }

    func flush(within nanoseconds: Int64) { _ = state.wait(nanoseconds: nanoseconds) { $0.isIdle ? true : nil } }

    private func drain(_ notice: Notice) {
        // These belong to the program's other threads; a closed pipe becomes an error of `write`.
        var signals = sigset_t()
        sigemptyset(&signals)
        for number in [SIGTERM, SIGINT, SIGHUP, SIGPIPE] { sigaddset(&signals, number) }
        pthread_sigmask(SIG_BLOCK, &signals, nil)
        var unreported = 0
        func reportDropped() {
            if unreported > 0 && send(notice(unreported)) { unreported = 0 }
        }
        while let (messages, gap) = state.wait(nanoseconds: nil, Self.takeBatch) {
            var failed = 0
            reportDropped()
            for message in messages where !send(message) { failed += 1 }
            unreported += failed + gap
            reportDropped()
            state.change { state in
                state.dropped += failed
                state.isWriting = false
            }
        }
    }

    private static func takeBatch(_ state: inout State) -> ([String], Int)? {
        if state.waiting.isEmpty && state.gap == 0 { return nil }
        state.isWriting = true
        state.waitingBytes = 0
        return (exchange(&state.waiting, with: []), exchange(&state.gap, with: 0))
    }

    /// Blocks until all of the text is written. Each message has its own call, so that other writers of a pipe do not split it.
    private func send(_ text: String) -> Bool {
        var rest = Array(text.utf8)[...]
        while !rest.isEmpty {
            let count = rest.withUnsafeBytes { Glibc.write(descriptor, $0.baseAddress, $0.count) }
            if count > 0 {
                rest = rest.dropFirst(count)
            } else if count < 0 && errno == EAGAIN {
                var writable = pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0)
                _ = poll(&writable, 1, -1)
            } else if count == 0 || errno != EINTR {
                return false
            }
        }
        return true
    }
}
