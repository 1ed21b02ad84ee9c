import LogModel
import Testing

@Suite struct ResourcesTests {
    private static let root = "/sys/fs/cgroup"

    private static let cases: [(files: [String: String], cores: Int, memory: Int)] = [
        (["/proc/self/cgroup": "0::/\n", "\(root)/memory.max": "268435456\n", "\(root)/cpu.max": "150000 100000\n"], 2, 256 << 20),
        (["/proc/self/cgroup": "0::/\n", "\(root)/memory.max": "max\n", "\(root)/cpu.max": "max 100000\n"], 64, 1 << 40),
        (
            [
                "/proc/self/cgroup": "0::/a.slice/b.service\n", "\(root)/a.slice/memory.max": "1073741824\n",
                "\(root)/a.slice/b.service/memory.max": "2147483648\n", "\(root)/a.slice/b.service/cpu.max": "1000 100000\n",
            ], 1, 1 << 30
        ),
        (
            [
                "/proc/self/cgroup": "5:memory:/docker/1f\n3:cpu,cpuacct:/docker/1f\n",
                "\(root)/memory/memory.limit_in_bytes": "536870912\n",
                "\(root)/cpu,cpuacct/cpu.cfs_quota_us": "400000\n", "\(root)/cpu,cpuacct/cpu.cfs_period_us": "100000\n",
            ], 4, 512 << 20
        ),
        (
            [
                "/proc/self/cgroup": "5:memory:/\n3:cpu:/\n", "\(root)/memory/memory.limit_in_bytes": "9223372036854771712\n",
                "\(root)/cpu/cpu.cfs_quota_us": "-1\n", "\(root)/cpu/cpu.cfs_period_us": "100000\n",
            ], 64, 1 << 40
        ), ([:], 64, 1 << 40),
    ]

    @Test(arguments: cases)
    func `the strictest limit of the cgroup and its ancestors applies`(files: [String: String], cores: Int, memory: Int) {
        let resources = Resources(cores: 64, memoryBytes: 1 << 40).limitedByCgroups { files[$0] }
        #expect(resources.cores == cores && resources.memoryBytes == memory && resources.isMemoryFromCgroup == (memory < 1 << 40))
    }
}
