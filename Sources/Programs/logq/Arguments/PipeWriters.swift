import Glibc
import LogModel
import LogqLines

/// Finds out from /proc who can write to the pipe that is stdin.
enum PipeWriters {
    /// Whether one may be a command of a pipeline, rather than a process that has started logq.
    static func mayIncludeCommand() -> Bool {
        guard let pipe = target(of: "/proc/self/fd/0"), pipe.hasPrefix("pipe:"),
            let processes = numbers(in: "/proc")
        else { return true }
        let callers = Set(sequence(first: getpid(), next: parent))
        return processes.contains { !callers.contains($0) && mayWrite($0, to: pipe) }
    }

    /// A shell that gives logq a pipe of its own has built a pipeline, whose writer may have ended.
    static var isCalledByShell: Bool {
        let program = target(of: "/proc/\(getppid())/exe")?.split(separator: "/").last
        return ["sh", "bash", "dash", "zsh", "fish", "ksh", "busybox"].contains(program)
    }

    private static func mayWrite(_ process: pid_t, to pipe: String) -> Bool {
        guard let descriptors = numbers(in: "/proc/\(process)/fd") else {
            // Another user's process, as in `sudo journalctl | logq errors`.
            return getpgid(process) == getpgrp() && process < getpid()
        }
        // A command that is starting moves the pipe down to its stdout.
        return descriptors.sorted(by: >).contains { descriptor in
            let path = "/proc/\(process)/fd/\(descriptor)"
            var link = stat()
            return lstat(path, &link) == 0 && link.st_mode & S_IWUSR != 0
                && target(of: path) == pipe
        }
    }

    private static func parent(of process: pid_t) -> pid_t? {
        guard let status = Resources.contents(of: "/proc/\(process)/stat") else { return nil }
        // `PID (NAME) STATE PARENT …`
        guard let nameEnd = status.utf8.lastIndex(of: UInt8(ascii: ")")) else { return nil }
        let fields = status[nameEnd...].split(separator: " ")
        return fields.dropFirst(2).first.flatMap { pid_t($0) }
    }

    private static func target(of link: String) -> String? {
        var bytes = [CChar](repeating: 0, count: Int(PATH_MAX))
        let count = readlink(link, &bytes, bytes.count)
        guard count >= 0 else { return nil }
        return String(decoding: bytes[..<count].map(UInt8.init(bitPattern:)), as: UTF8.self)
    }

    /// Returns the names in a folder that are numbers, or nil if it cannot be read.
    private static func numbers(in folder: String) -> [Int32]? {
        LocalInput.names(in: folder)?.compactMap { Int32($0) }
    }
}
