import Glibc

/// Tells what stdin is, without reading from it.
enum StandardInput {
    /// Whether it is a pipe, or a file with content.
    static var isPiped: Bool {
        let status = status
        let kind = status.st_mode & S_IFMT
        return kind == S_IFIFO || kind == S_IFREG && status.st_size > 0
    }

    /// Whether it has text, or may get some. Node.js and ksh connect programs by sockets.
    static var mayHaveText: Bool {
        guard status.st_mode & S_IFMT == S_IFSOCK else {
            return isPiped && events != POLLHUP
        }
        var byte: UInt8 = 0
        return recv(STDIN_FILENO, &byte, 1, Int32(MSG_PEEK | MSG_DONTWAIT)) != 0
    }

    /// Whether the calling process has the same stdin, or may have it.
    static var isInherited: Bool {
        var callers = stat()
        guard stat("/proc/\(getppid())/fd/0", &callers) == 0 else { return errno != ENOENT }
        return callers.st_dev == status.st_dev && callers.st_ino == status.st_ino
    }

    /// Whether it has text, or comes from a command of a pipeline, however slow or silent that is.
    /// A caller may instead hold the pipe open without ever writing, as sshd does.
    static var isUsed: Bool {
        if events & POLLIN != 0 || (!isInherited && PipeWriters.isCalledByShell) { return true }
        // The command may end while /proc is read.
        return (events == 0 && PipeWriters.mayIncludeCommand()) || events & POLLIN != 0
    }

    private static var status: stat {
        var status = stat()
        return fstat(STDIN_FILENO, &status) == 0 ? status : stat()
    }

    private static var events: Int32 {
        var request = pollfd(fd: STDIN_FILENO, events: Int16(POLLIN), revents: 0)
        while poll(&request, 1, 0) < 0 && errno == EINTR {}
        return Int32(request.revents)
    }
}
