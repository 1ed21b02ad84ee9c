import LogModel
import Testing

@Suite struct HashIndexTests {
    @Test func `things are found again, also those whose hashes meet`() {
        var index = HashIndex()
        var things: [Int] = []
        #expect(index.number(7) { _ in true } == nil)
        for thing in 0..<1000 {
            things.append(thing)
            index.add(thing % 97 - 40)
        }
        for thing in 0..<1000 { #expect(index.number(thing % 97 - 40) { things[$0] == thing } == thing) }
        #expect(index.number(3) { things[$0] == 2000 } == nil && index.number(1000) { _ in true } == nil)
    }
}
