import LogAnalysis
import LogEngine

extension LinePatternSeries {
    var total: Int { counts.reduce(0, +) }
}
