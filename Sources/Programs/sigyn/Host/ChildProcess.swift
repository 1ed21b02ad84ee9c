import Foundation
import ServerSupport

/// A program whose output is discarded, and whose errors go to this process's stderr.
struct ChildProcess {
    static var ownProgram: String { HostFile("/proc/self/exe").resolved.path }

    private let process = Process()
    /// Its standard input, which also closes if this process is killed.
    private let input = Pipe()

    init(_ words: [String]) throws(CommandFailure) {
        process.executableURL = URL(filePath: words[0])
        process.arguments = Array(words.dropFirst())
        process.standardInput = input
        process.standardOutput = FileHandle.nullDevice
        // The threads of Swift's runtime block signals, and the child inherits this thread's mask.
        var (none, previous) = (sigset_t(), sigset_t())
        pthread_sigmask(SIG_SETMASK, &none, &previous)
        defer { pthread_sigmask(SIG_SETMASK, &previous, nil) }
        do { try process.run() } catch {
            throw CommandFailure(sentence: "cannot run \(words[0]): \(error.localizedDescription)")
        }
    }

    var hasEnded: Bool { !process.isRunning }

    /// Closes its input, waits for its end, and returns whether it has succeeded.
    func finish() -> Bool {
        input.fileHandleForWriting.closeFile()
        process.waitUntilExit()
        return process.terminationStatus == 0
    }
}
