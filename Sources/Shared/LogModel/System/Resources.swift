import CShims

#if canImport(Glibc)
    import Glibc
#else
    import Darwin
#endif

/// The cores and memory that this process may use: the machine's, or less where its CPU affinity or its cgroup says so.
public struct Resources: Sendable, Equatable {
    public var cores: Int
    public var memoryBytes: Int
    /// Whether `memoryBytes` is the limit of a cgroup.
    public var isMemoryFromCgroup = false

    public init(cores: Int, memoryBytes: Int) { (self.cores, self.memoryBytes) = (max(1, cores), memoryBytes) }

    /// Read once.
    public static let current = Resources(
        cores: Int(shim_affinity_cores()), memoryBytes: sysconf(Int32(_SC_PHYS_PAGES)) * sysconf(Int32(_SC_PAGESIZE))
    ).limitedByCgroups(reading: contents)

    /// Applies the limits of the process's cgroup and of its ancestors, in cgroup v2 or v1.
    ///
    /// - Parameter read: returns a file's text, or nil if it cannot be read.
    public func limitedByCgroups(reading read: (String) -> String?) -> Resources {
        var limited = self
        func numbers(_ path: String) -> [Int?] { read(path)?.split(whereSeparator: \.isWhitespace).map { Int($0) } ?? [] }
        func limit(memory bytes: Int??) {
            guard let bytes = bytes ?? nil, bytes > 0, bytes < limited.memoryBytes else { return }
            (limited.memoryBytes, limited.isMemoryFromCgroup) = (bytes, true)
        }
        func limit(cpu values: [Int?]) {
            guard values.count == 2, let quota = values[0], let period = values[1], quota > 0, period > 0 else { return }
            limited.cores = min(limited.cores, (quota - 1) / period + 1)
        }
        for line in (read("/proc/self/cgroup") ?? "").split(separator: "\n") {
            let fields = line.split(separator: ":", maxSplits: 2, omittingEmptySubsequences: false)
            guard fields.count == 3 else { continue }
            let (controllers, path) = (fields[1].split(separator: ","), fields[2].split(separator: "/"))
            // In a container the mount may begin at any level of the path; levels that do not exist have no files.
            for depth in 0...path.count {
                let directory = (["/sys/fs/cgroup"] + (controllers.isEmpty ? [] : [fields[1]]) + path[..<depth]).joined(separator: "/")
                if controllers.isEmpty {
                    limit(memory: numbers(directory + "/memory.max").first)
                    limit(cpu: numbers(directory + "/cpu.max"))
                }
                if controllers.contains("memory") { limit(memory: numbers(directory + "/memory.limit_in_bytes").first) }
                if controllers.contains("cpu") {
                    limit(cpu: numbers(directory + "/cpu.cfs_quota_us") + numbers(directory + "/cpu.cfs_period_us"))
                }
            }
        }
        return limited
    }

    /// Returns the first 4 KiB of a file of the kernel.
    public static func contents(of path: String) -> String? {
        let descriptor = open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { return nil }
        defer { close(descriptor) }
        var bytes = [UInt8](repeating: 0, count: 4096)
        let count = read(descriptor, &bytes, bytes.count)
        return count > 0 ? String(decoding: bytes[..<count], as: UTF8.self) : nil
    }

    /// Raises the soft limit of open files to the hard limit, and returns the limit in effect.
    @discardableResult
    public static func raiseOpenFileLimit() -> Int { Int(shim_raise_open_file_limit()) }
}
