import Glibc
import ServerSupport

/// A program whose output is discarded, and whose errors go to this process's stderr.
struct ChildProcess {
    static var ownProgram: String { HostFile("/proc/self/exe").resolved.path }

    private var id: pid_t = 0
    /// Its standard input, which also closes if this process is killed.
    private let input: Int32

    init(_ words: [String]) throws(CommandFailure) {
        func failure(_ code: Int32) -> CommandFailure {
            CommandFailure(sentence: "cannot run \(words[0]): \(String(cString: strerror(code)))")
        }
        var ends: [Int32] = [-1, -1]
        guard pipe(&ends) == 0 else { throw failure(errno) }
        defer { close(ends[0]) }
        for end in ends { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
        input = ends[1]

        var actions = posix_spawn_file_actions_t()
        posix_spawn_file_actions_init(&actions)
        defer { posix_spawn_file_actions_destroy(&actions) }
        posix_spawn_file_actions_adddup2(&actions, ends[0], STDIN_FILENO)
        posix_spawn_file_actions_addopen(&actions, STDOUT_FILENO, "/dev/null", O_WRONLY, 0)

        // The threads of Swift's runtime block signals, and a child would inherit that.
        var attributes = posix_spawnattr_t()
        var noSignals = sigset_t()
        posix_spawnattr_init(&attributes)
        defer { posix_spawnattr_destroy(&attributes) }
        posix_spawnattr_setsigmask(&attributes, &noSignals)
        posix_spawnattr_setflags(&attributes, Int16(POSIX_SPAWN_SETSIGMASK))

        let arguments = words.map { strdup($0) }
        defer { for argument in arguments { free(argument) } }
        let code = posix_spawn(&id, words[0], &actions, &attributes, arguments + [nil], environ)
        guard code == 0 else { throw failure(code) }
    }

    var hasEnded: Bool { waitpid(id, nil, WNOHANG) != 0 }

    /// Closes its input, waits for its end, and returns whether it has succeeded.
    func finish() -> Bool {
        close(input)
        var status: Int32 = -1
        while waitpid(id, &status, 0) < 0 && errno == EINTR {}
        return status == 0
    }
}
