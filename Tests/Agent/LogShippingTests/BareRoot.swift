import TestSupport
import Testing

/// A root folder with a shell, the C library and nothing else: a machine on which nobody has installed anything.
struct BareRoot {
    let folder = TemporaryFolder()
    private let outside = TemporaryFolder()

    /// - Parameter program: whose parts of the C library are needed, too.
    init(for program: String) throws {
        let copy = """
            set -e
            root=$1 program=$2
            mkdir "$root/proc" "$root/tmp"
            libraries=$(ldd /bin/sh "$program" | tr ' \\t' '\\n\\n' | grep -E '^/.*/(ld-[^/]*|lib(c|m|dl|rt|pthread|resolv)\\.so[^/]*)$' | sort -u)
            for file in /bin/sh $libraries; do
                mkdir -p "$root$(dirname "$file")"
                cp -L "$file" "$root$file"
            done
            """
        let copied = try ChildProcess(
            "/bin/sh", ["-c", copy, "sh", folder.path, program], output: "\(outside.path)/copy", error: "\(outside.path)/copy")
        try #require(copied.wait() == .status(0), "\(copied.output)")
    }

    /// Starts a program of the root with these variables and no other; it sees our network.
    func start(_ arguments: [String], _ variables: [String] = []) throws -> ChildProcess {
        let enter = #"mount --rbind /proc "$0/proc" && exec /usr/sbin/chroot "$0" "$@""#
        return try ChildProcess(
            "/usr/bin/env",
            ["-i", "PATH=/bin"] + variables + ["/usr/bin/unshare", "-r", "-m", "/bin/sh", "-c", enter, folder.path] + arguments,
            output: "\(outside.path)/out", error: "\(outside.path)/err")
    }
}
