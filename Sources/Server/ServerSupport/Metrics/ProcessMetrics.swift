import Glibc
import LogModel

/// What the kernel says of this process, under the names that Prometheus' client libraries use.
public enum ProcessMetrics {
    public static func write(to page: inout MetricsPage) {
        var usage = rusage()
        if getrusage(RUSAGE_SELF.rawValue, &usage) == 0 {
            let seconds = { (time: timeval) in Double(time.tv_sec) + Double(time.tv_usec) / 1e6 }
            page.family("process_cpu_seconds_total", .counter, "CPU time, user and system.")
            page.sample("process_cpu_seconds_total", seconds(usage.ru_utime) + seconds(usage.ru_stime))
        }
        if let resident = residentBytes() { page.gauge("process_resident_memory_bytes", "Resident memory.", Double(resident)) }
    }

    /// Second number of /proc/self/statm, in pages.
    public static func residentBytes() -> Int? {
        let words = Resources.contents(of: "/proc/self/statm")?.split(separator: " ") ?? []
        guard words.count > 1, let pages = Int(words[1]) else { return nil }
        return pages * Int(sysconf(Int32(_SC_PAGESIZE)))
    }
}
