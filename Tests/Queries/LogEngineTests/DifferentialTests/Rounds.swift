import Glibc
import TestSupport

extension SeededRandom {
    /// Seeds of tests that compare answers with the plain ones: 28,500 pairs of data and query in a thorough run, 1,026,000 with `make check SUITE=long`.
    static func rounds(_ count: Int) -> [UInt64] { seeds(getenv("SIGYN_TEST_LONG") == nil ? count : 36 * count) }
}
