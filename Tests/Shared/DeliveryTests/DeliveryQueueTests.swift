import Delivery
import LogModel
import TestSupport
import Testing

@Suite struct DeliveryQueueTests {
    /// Its lane is its first letter.
    private struct Note: QueuedMessage {
        var text: String
        var lane: String { String(text.prefix(1)) }
        var byteCount: Int { 10 }
    }

    private struct Format: QueueFormat {
        let suffix = ".note"

        func encode(_ notes: [Note]) -> (magic: String, payload: [UInt8]) { ("TST1", Array(notes.map(\.text).joined(separator: " ").utf8)) }

        func decode(magic: String, _ reader: inout ByteReader) throws(FormatError) -> [Note] {
            guard magic == "TST1" else { throw FormatError(.badMagic, at: 0) }
            return try reader.bytes(count: reader.left).split(separator: 0x20).map { Note(text: String(decoding: $0, as: UTF8.self)) }
        }
    }

    private let simulation = Simulation(seed: 1)
    private let disk = SimulatedDisk()
    private let problems = Monitor<[String]>([])

    private func open(onDisk: Bool, _ entries: String...) throws -> DeliveryQueue<Note> {
        let files = onDisk ? try QueueFiles(Format(), on: disk, directory: "q") : nil
        let queue = try DeliveryQueue(
            files: files, retry: .unlimited(baseSeconds: 1, capSeconds: 4), clock: simulation.clock, random: { 1 },
            report: { [problems] problem in problems.withLock { $0.append(String("\(problem)".prefix { $0 != "(" })) } })
        for entry in entries { try queue.append(entry.split(separator: " ").map { Note(text: String($0)) }) }
        return queue
    }

    /// Returns each attempt with its second.
    private func drain(
        _ queue: DeliveryQueue<Note>, seconds: Int64 = 100, _ send: (String, Int) -> DeliveryOutcome<Note> = { _, _ in .done }
    ) -> [String] {
        var attempts: [String] = []
        simulation.run {
            let start = simulation.now
            queue.stop(within: seconds * .nanosecondsPerSecond)
            queue.run { note, _ in
                attempts.append("\(note.text)@\((simulation.now - start) / .nanosecondsPerSecond)")
                return send(note.text, attempts.count)
            }
        }
        return attempts
    }

    @Test(arguments: [false, true]) func `a failing receiver is retried with backoff and Retry-After, in order`(onDisk: Bool) throws {
        let attempts = drain(try open(onDisk: onDisk, "a1 b1", "a2")) { _, number in
            number > 5 ? .done : .retry(.receiver, afterSeconds: number == 5 ? 30 : nil)
        }
        #expect(attempts == ["a1@0", "a1@1", "a1@3", "a1@7", "a1@11", "a1@41", "b1@41", "a2@41"])
    }

    @Test(arguments: [false, true]) func `a paused lane holds up no other, also after a restart`(isRestarted: Bool) throws {
        let first = try open(onDisk: true, "a1 b1", "a2", "b2")
        let attempts = drain(isRestarted ? try open(onDisk: true) : first) { _, number in number == 1 ? .retry(.lane) : .done }
        #expect(attempts == ["a1@0", "b1@0", "b2@0", "a1@1", "a2@1"])
        #expect(try disk.list("q").isEmpty)
    }

    @Test func `the parts of a message are sent in its place, and its file stays until the last is done`() throws {
        let attempts = drain(try open(onDisk: true, "a", "a2"), seconds: 2) { text, _ in
            text == "a" ? .replace([Note(text: "aL"), Note(text: "aR")]) : text == "aL" ? .done : .retry(.receiver)
        }
        #expect(attempts == ["a@0", "aL@0", "aR@0", "aR@1"])
        disk.crash()
        #expect(drain(try open(onDisk: true)) == ["a@0", "a2@0"])
    }

    @Test(arguments: [false, true]) func `a full queue drops its oldest messages, but not the newest`(onDisk: Bool) throws {
        let (queue, results) = (try open(onDisk: onDisk), Monitor<[Bool]>([]))
        for texts in [["a1", "b1"], ["b2"], ["a2"]] {
            try queue.append(texts.map(Note.init)) { wasSent in results.withLock { $0.append(wasSent) } }
        }
        #expect(queue.dropOldest(above: 0) == 3)
        #expect(drain(queue) == ["a2@0"] && results.withLock { $0 } == [false, false, true] && queue.bytes == 0)
    }

    @Test func `a corrupt file is set aside and reported`() throws {
        let queue = try open(onDisk: true, "a1", "b1 a2", "a3")
        let path = "q/00000000000000000002.note"
        let bytes = try #require(try disk.readWhole(path))
        for place in bytes.indices {
            for damaged in [Array(bytes[..<place]), bytes.enumerated().map { $0 == place ? $1 ^ 0x10 : $1 }] {
                try disk.writeWhole(damaged, to: path)
                #expect(try QueueFiles(Format(), on: disk, directory: "q").read(2) == nil, "byte \(place)")
            }
        }
        #expect(drain(queue) { _, number in number == 1 ? .retry(.lane) : .done } == ["a1@0", "a1@1", "a3@1"])
        #expect(try disk.list("q") == ["00000000000000000002.note.damaged"] && problems.withLock { $0 } == ["corruptFile"])
    }

    @Test(
        arguments: [(1, nil, 0, 0.25), (1, nil, 1, 0.5), (3, nil, 1, 2), (.max, nil, 1, 30), (1, 7, 0, 7), (1, 100_000, 0, 300)]
            as [(Int, Double?, Double, Double)])
    func `pauses double up to the cap`(failures: Int, retryAfter: Double?, random: Double, pause: Double) {
        #expect(RetryPolicy.unlimited().pauseSeconds(afterFailures: failures, retryAfter: retryAfter, random: random) == pause)
    }
}
