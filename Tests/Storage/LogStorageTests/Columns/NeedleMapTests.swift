import LogModel
import TestSupport
import Testing

@testable import LogColumns
@testable import LogScan

@Suite struct NeedleMapTests {
    /// An index drops its maps when it has many, while another one may be about to reuse one.
    @Test func `segments that are searched at the same time share maps safely`() async {
        let cache = BlockIndexCache(bytesMax: 1 << 20)
        let encoded = ColumnIndex.Encoded(
            bytes: [], places: [], version: SegmentFormat.version, filterBytes: (0, 0))
        let needles = (0..<70).map { LineNeedle(Array("word \($0)".utf8)) }
        await withTaskGroup(of: Bool.self) { group in
            for _ in 0..<4 {
                group.addTask {
                    let index = ColumnIndex(
                        templates: TemplateTable([]), encoded: encoded, cache: cache
                    ) { _ in }
                    return (0..<1500).allSatisfy { _ in
                        needles.allSatisfy { index.map($0).needle == $0 }
                    }
                }
            }
            for await isRight in group { #expect(isRight) }
        }
    }
}
