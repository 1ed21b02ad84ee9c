import Glibc

/// A command that a profile names, run by the shell with the environment of this process.
public enum ShellCommand {
    public struct Answer: Equatable, Sendable {
        /// As the shell gives it; 127: there is no such program.
        public var status: Int32
        public var output: [UInt8]
        /// What it said of a failure.
        public var error: [UInt8]
    }

    /// One that asks people something gets no answer here, and is ended.
    public static func run(_ command: String, secondsMax: Int = 60) -> Answer {
        var (output, error): ([Int32], [Int32]) = ([-1, -1], [-1, -1])
        guard pipe(&output) == 0 else { return failure() }
        defer { close(output[0]) }
        guard pipe(&error) == 0 else {
            close(output[1])
            return failure()
        }
        defer { close(error[0]) }
        for end in output + error { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
        let process = start(command, output[1], error[1])
        close(output[1])
        close(error[1])
        guard let process else { return failure() }
        var answer = Answer(status: 0, output: [], error: [])
        var polled = [output[0], error[0]].map { pollfd(fd: $0, events: Int16(POLLIN), revents: 0) }
        var part = [UInt8](repeating: 0, count: 16 << 10)
        let end = ContinuousClock.now + .seconds(secondsMax)
        while polled.contains(where: { $0.fd >= 0 }) {
            let left = (end - ContinuousClock.now) / .milliseconds(1)
            if left <= 0 {
                kill(-process, SIGKILL)
                answer.error += Array("timed out after \(secondsMax) seconds".utf8)
                break
            }
            _ = poll(&polled, 2, Int32(left) + 1)
            for index in polled.indices where polled[index].revents != 0 {
                let count = read(polled[index].fd, &part, part.count)
                if count <= 0 {
                    polled[index].fd = -1
                } else if index == 0 {
                    answer.output += part[..<count]
                } else {
                    answer.error += part[..<count]
                }
                polled[index].revents = 0
            }
        }
        var status: Int32 = 0
        while waitpid(process, &status, 0) < 0 && errno == EINTR {}
        answer.status = status & 0x7F == 0 ? status >> 8 & 0xFF : 128 + status & 0x7F
        return answer
    }

    private static func failure() -> Answer { Answer(status: 126, output: [], error: Array(String(cString: strerror(errno)).utf8)) }

    private static func start(_ command: String, _ output: Int32, _ error: Int32) -> pid_t? {
        var actions = posix_spawn_file_actions_t()
        posix_spawn_file_actions_init(&actions)
        defer { posix_spawn_file_actions_destroy(&actions) }
        posix_spawn_file_actions_addopen(&actions, 0, "/dev/null", O_RDONLY, 0)
        posix_spawn_file_actions_adddup2(&actions, output, 1)
        posix_spawn_file_actions_adddup2(&actions, error, 2)
        var attributes = posix_spawnattr_t()
        posix_spawnattr_init(&attributes)
        defer { posix_spawnattr_destroy(&attributes) }
        // A group of its own, so that all of it can be ended; and no signal that this process holds back.
        posix_spawnattr_setflags(&attributes, Int16(POSIX_SPAWN_SETPGROUP | POSIX_SPAWN_SETSIGMASK))
        var none = sigset_t()
        sigemptyset(&none)
        posix_spawnattr_setsigmask(&attributes, &none)
        var arguments = ["/bin/sh", "-c", command].map { (text: String) in strdup(text) } + [nil]
        defer { for argument in arguments { free(argument) } }
        var process: pid_t = 0
        errno = posix_spawn(&process, "/bin/sh", &actions, &attributes, &arguments, environ)
        return errno == 0 ? process : nil
    }
}
