import Glibc
import Synchronization

/// Other people's servers that tests run against; the first use installs them (scripts/setup/test-servers).
public enum TestServers {
    /// Why there is none, in the words of the script.
    public struct Missing: Error, CustomStringConvertible {
        public var description: String
    }

    /// The folder with their programs.
    public static func folder() throws -> String {
        try found.get()
    }

    /// Ends a server that all tests of a process share, when the process does: no value of theirs goes away before.
    static func endAtExit(_ process: ChildProcess, _ folder: TemporaryFolder) {
        let isFirst = shared.withLock { shared in
            shared.append((process, folder.path))
            return shared.count == 1
        }
        guard isFirst else { return }
        atexit {
            for (process, folder) in TestServers.shared.withLock({ $0 }) {
                process.send(SIGKILL)
                _ = process.wait()
                TemporaryFolder.remove(folder)
            }
        }
    }

    private static let shared = Mutex<[(ChildProcess, String)]>([])

    /// The script asks once per process; it takes milliseconds when all is there, minutes when it has to install.
    private static let found = Result<String, any Error> {
        let outputs = TemporaryFolder("sigyn-servers")
        let script = try ChildProcess(
            "/bin/bash", ["\(Repository.root)/scripts/setup/test-servers"], output: "\(outputs.path)/out", error: "\(outputs.path)/err")
        let exit = script.wait(seconds: 900)
        guard exit == .status(0), let folder = script.output.split(whereSeparator: \.isNewline).last else {
            throw Missing(description: "no servers for this test: \(script.error)")
        }
        return String(folder)
    }
}
