import FuzzTargets
import LogModel
import TestSupport
import Testing

@testable import LogColumns

/// The committed inputs, through the functions that libFuzzer calls. Crashes that were found once stand among them.
@Suite struct ReplayTests {
    @Test(arguments: FuzzTarget.all)
    func `every input of the corpus is taken without objection`(target: FuzzTarget) throws {
        let inputs = Corpus.inputs(target.name)
        #expect(!inputs.isEmpty, "no file in Fuzz/Corpus/\(target.name)")
        for (file, bytes) in inputs {
            #expect(bytes.count <= target.lengthMax, "\(file) is longer than the fuzzer makes them")
            #expect(target.objection(bytes) == nil, "\(file)")
        }
    }

    /// Each seed damages every input once.
    @Test(arguments: FuzzTarget.all)
    func `neither are damaged inputs a trap`(target: FuzzTarget) {
        let inputs = Corpus.inputs(target.name).map(\.bytes)
        for seed in SeededRandom.seeds(20) {
            var random = SeededRandom(seed: seed)
            for input in inputs {
                let damaged = Damage.some(input, others: inputs, &random)
                #expect(target.objection(damaged) == nil, "seed \(seed): \(String(decoding: damaged, as: UTF8.self).debugDescription)")
            }
        }
    }

    /// The fuzzer hardly finds a valid column of an encoding that no seed has.
    @Test func `the segment corpus has every column encoding`() {
        var encodings: Set<UInt8> = []
        for (_, bytes) in Corpus.inputs("segment") {
            let block = Array(bytes.drop { $0 != UInt8(ascii: "\n") }.dropFirst())
            let index = block.withBytes { buffer in
                var reader = ByteReader(buffer)
                return try? ColumnProbe.header(&reader).index
            }
            encodings.formUnion((index?.columns ?? []).map { type(of: $0.form).number })
        }
        #expect(encodings == Set(ColumnForms.all.map { $0.number }))
    }

    @Test func `every folder of inputs belongs to a target`() {
        #expect(Set(TemporaryFolder.entries(Corpus.root)) == Set(FuzzTarget.all.map(\.name)))
        #expect(Set(FuzzTarget.all.map(\.name)).count == FuzzTarget.all.count)
    }
}
