import LogCatalog
import LogModel
import ObjectStores
import SharedCatalog
import TestSupport

@testable import LogSegments
@testable import LogSnapshots
@testable import LogStorage
@testable import LogWAL
@testable import StoreTools
@testable import TenantData

/// Several servers over a bucket, who push, ask, delete, sleep and die; each answer is held against what was acknowledged before its question.
final class SimulatedCluster: @unchecked Sendable {
    // Sendable: threads of a simulation run one at a time.
    private static let second = Timestamp.nanosecondsPerSecond
    /// Lines have one of so many words, by which they are deleted.
    private static let words = 11

    /// A request to delete lines.
    private struct Deletion {
        /// What was acknowledged before it was processed.
        var covered: Set<String>
        /// It was answered: from now on they are in no answer.
        var isDone = false
        var isProcessed = false
    }

    let simulation: Simulation
    let bucket = SimulatedBucket()
    let broken: ClusterRule?
    /// Shorter than the long pauses, so that the failure detector fences living nodes; for some seeds longer, so that they resume.
    let deadAfter: Int64
    private(set) var isUnsure = true
    /// Nodes that work, but do not answer requests for rows.
    var unanswering = Set<UInt64>()
    /// Nil: the run has no age rules and no redaction.
    private(set) var rewrites: SimulatedRewrites?
    private(set) var faults: [String] = []
    /// How often what happened: a run in which nothing does proves nothing.
    private(set) var counts: [String: Int] = [:]
    private var servers: [SimulatedServer] = []
    private var byNode: [UInt64: SimulatedServer] = [:]
    private var groups = 0
    private var sent = Set<String>()
    /// Lines that were pushed twice.
    private var repeated = Set<String>()
    private var due = Set<String>()
    /// Lines with a deleted word whose push began after the request was processed.
    private var afterErasure = Set<String>()
    private var deletions: [Int: Deletion] = [:]
    private let end: Int64
    /// For some seeds only: their polls keep the catalog fresh, which could hide a fault.
    private let hasTails: Bool

    init(seed: UInt64, seconds: Int64 = 0, without broken: ClusterRule? = nil, isUnsure: Bool = true, hasRewrites: Bool = false) {
        simulation = Simulation(seed: seed)
        (self.broken, self.isUnsure) = (broken, isUnsure)
        deadAfter = (broken?.protectsSleepers ?? seed.isMultiple(of: 3) ? 10 : 2) * Self.second
        rewrites = hasRewrites ? SimulatedRewrites() : nil
        hasTails = broken == nil && !hasRewrites && seed.isMultiple(of: 2)
        end = simulation.now + seconds * Self.second
    }

    func run() {
        simulation.run {
            for _ in 0..<3 { _ = begin() }
            let open = Monitor(0)
            let clients: [@Sendable () -> Void] = [
                { self.push() }, { self.push() }, { self.push() }, { self.ask() }, { self.ask() }, { self.disturb() }, { self.tend() },
            ]
            for body in clients + (hasTails ? [{ @Sendable in self.tail() }] : []) {
                open.change { $0 += 1 }
                simulation.start {
                    while self.simulation.now < self.end && self.faults.isEmpty { body() }
                    open.change { $0 -= 1 }
                }
            }
            _ = open.wait { $0 == 0 ? true : nil }
            finish()
        }
    }

    private func count(_ what: String) { counts[what, default: 0] += 1 }

    private func fault(_ text: String) { faults.append(text) }

    private var anyServer: SimulatedServer? { servers.isEmpty ? nil : servers[simulation.int(in: 0...servers.count - 1)] }

    private func sleep(milliseconds: ClosedRange<Int>) { simulation.sleep(Int64(simulation.int(in: milliseconds)) * 1_000_000) }

    /// Nil: bucket or catalog did not answer.
    func begin() -> SimulatedServer? {
        groups += 1
        let server: SimulatedServer
        do { server = try SimulatedServer(self, group: groups) } catch {
            if (error as? CatalogError)?.kind == .corrupt { fault("the catalog is corrupt: \(error)") }
            count("did not begin")
            return nil
        }
        servers.append(server)
        byNode[server.catalog.node] = server
        return server
    }

    // MARK: what servers ask each other

    func ask(_ other: OtherServer, _ request: RowRequest, by wire: SimulatedWire) -> RowExcerpt? {
        if broken == .othersAreAsked { return RowExcerpt(flushedLog: other.flushedLog, end: request.after) }
        guard let server = byNode[other.node], !server.isDead, !simulation.isPaused(server.group), !unanswering.contains(other.node) else {
            simulation.sleep(100_000_000)
            return nil
        }
        // Some questions are longer under way than it takes to read the catalog.
        if simulation.oneIn(4) { sleep(milliseconds: 20...200) }
        let answer = try? wire.send { try? RowExcerpt(server.store.cluster.rows(for: RowRequest(request.bytes)).bytes) }
        guard var excerpt = answer ?? nil else { return nil }
        if broken == .subscriptionsLeaveNoGap { excerpt.end = LogPlace(after: excerpt.end.number + 1) }
        // Otherwise the late positions of `flushedLinesLeave` would be taken for a restored catalog, and queries would fail.
        if broken == .movedLogsAreNoticed || broken == .flushedLinesLeave { excerpt.flushedLog = 0 }
        count("asked")
        return excerpt
    }

    /// Nil: the peer has failed, or has died or fallen asleep meanwhile.
    func run(_ share: SnapshotShare, on node: UInt64, _ body: (StoreSnapshot) throws -> [String]) -> [String]? {
        sleep(milliseconds: 1...20)
        guard let server = byNode[node], isReachable(node) else { return nil }
        // On the caller's thread, which a pause of the peer does not hold up.
        let lines = try? body(server.store.snapshot(tenant: SimulatedServer.tenant, share: share))
        count("shares run")
        return isReachable(node) ? lines : nil
    }

    func isReachable(_ node: UInt64) -> Bool { byNode[node].map { !$0.isOver && !simulation.isPaused($0.group) } ?? false }

    func flushOthers(of store: LogStore, by wire: SimulatedWire) -> [OtherServer] {
        store.cluster.neighbours.filter { other in
            guard let server = byNode[other.node], !server.isOver, !simulation.isPaused(server.group) else { return true }
            return (try? simulation.within(server.group) { try server.deletes.flush() }) == nil
        }
    }

    // MARK: what clients do

    private static func word(_ number: Int) -> String { "word\(number % words);" }

    private func push() {
        sleep(milliseconds: 1...60)
        guard let server = anyServer else { return }
        let number = sent.count
        let text = rewrites == nil ? "" : SimulatedRewrites.text(ofLine: number)
        let line = "\(number) \(text)\(Self.word(number))"
        sent.insert(line)
        // Some are late.
        var time = Int64(number * 10 - number % 7 * 35)
        if rewrites != nil { time = SimulatedRewrites.time(of: line, now: simulation.now) - Int64(number % 7) * Self.second }
        // Some are sent again, as by a client that has missed the response.
        let servers = [server] + (simulation.oneIn(8) ? [anyServer ?? server] : [])
        if servers.count > 1 { repeated.insert(line) }
        let word = number % Self.words
        let isAfterErasure = deletions[word]?.isProcessed == true
        guard servers.allSatisfy({ $0.push(line, at: time, stream: number % 3) }) else { return }
        due.insert(line)
        count("acknowledged")
        if isAfterErasure {
            afterErasure.insert(line)
        } else if deletions[word] != nil, broken == nil, server.isUnprocessed("request\(word)") {
            deletions[word]?.covered.insert(line)
            count("late lines")
        }
    }

    private func ask() {
        sleep(milliseconds: 1...150)
        if let server = anyServer {
            check(server, stream: simulation.oneIn(2) ? simulation.int(in: 0...2) : nil, isDistributed: simulation.oneIn(3))
        }
    }

    private func check(_ server: SimulatedServer, stream: Int? = nil, isDistributed: Bool = false) {
        let (due, start) = (due.filter { stream == nil || Int($0.prefix { $0 != " " }).map { $0 % 3 } == stream }, simulation.now)
        let gone = deletions.values.filter(\.isDone).reduce(into: Set<String>()) { $0.formUnion($1.covered) }
        let before = rewrites
        var found: [String]
        do { found = try server.lines(stream: stream, distributedIn: isDistributed ? self : nil) } catch {
            // Rather none than a wrong one. But what the catalog names has to be there, as long as a query may take.
            let mayBeGone = server.isOver || simulation.now - start > SimulatedServer.options.orphanGrace / 2
            if (error as? StorageError)?.kind == .corrupt && !mayBeGone { fault("no answer: \(error)") }
            if "\(error)".contains("catalog rebuild") { fault("a false alarm: \(error)") }
            return count("not answered")
        }
        count("answered")
        let shown = found
        if let before { found = originals(of: found, before) }
        let known = Set(found)
        let asked = Set(deletions.keys.map(Self.word))
        var missing = due.subtracting(known).filter { line in afterErasure.contains(line) || !asked.contains { line.hasSuffix($0) } }
        if let rewrites { missing = missing.filter { !rewrites.mayLack($0) } }
        if !missing.isEmpty { fault("missing: \(missing.sorted())") }
        if known.count != found.count {
            let copies = Dictionary(grouping: shown, by: SimulatedRewrites.original).values.filter { $0.count > 1 }
            fault("doubled\(isDistributed ? " in shares" : ""): \(copies)")
        }
        if !known.isSubset(of: sent) { fault("foreign: \(known.subtracting(sent).sorted())") }
        if !known.isDisjoint(with: gone) { fault("deleted, and there: \(known.intersection(gone).sorted())") }
    }

    /// Checks the masks in a query's result, and returns its lines as they were pushed.
    private func originals(of found: [String], _ rewrites: SimulatedRewrites) -> [String] {
        let forbidden = found.filter(rewrites.forbids)
        if !forbidden.isEmpty { fault("not rewritten: \(forbidden.sorted())") }
        let originals = found.map(SimulatedRewrites.original)
        if originals != found { count("masked") }
        return originals
    }

    /// Tails for a while. Then every acknowledged line arrives, once for each push, unless the tail ends.
    private func tail() {
        sleep(milliseconds: 1...300)
        guard let server = anyServer, var tail = try? SimulatedTail(on: server) else { return }
        defer { tail.end() }
        sleep(milliseconds: 200...4000)
        let due = due
        var missing = due
        let isSettled = eventually {
            tail.read()
            let asked = deletions.keys.map(Self.word)
            missing = due.subtracting(tail.lines).filter { line in !asked.contains { line.hasSuffix($0) } }
            return missing.isEmpty || tail.gapReason != nil || server.isOver
        }
        if !isSettled { fault("a tail stays open, and lacks \(missing.sorted())") }
        let doubled = Dictionary(grouping: tail.lines, by: \.self).filter { $0.value.count > (repeated.contains($0.key) ? 2 : 1) }
        if !doubled.isEmpty { fault("doubled in a tail: \(doubled.keys.sorted())") }
        count(missing.isEmpty ? "tails complete" : "tails ended")
    }

    /// Deletes the lines with a word, and has servers look after what waits.
    private func tend() {
        sleep(milliseconds: 50...700)
        guard let server = anyServer else { return }
        if simulation.oneIn(6), deletions.count < Self.words / 2 {
            let word = simulation.int(in: 0...Self.words - 1)
            if deletions[word] == nil {
                deletions[word] = Deletion(covered: due.filter { $0.hasSuffix(Self.word(word)) })
                if (try? server.delete(word: Self.word(word), id: "request\(word)")) != nil { deletions[word]?.isDone = true }
            }
        }
        if rewrites?.isRequested == false, simulation.oneIn(3) {
            rewrites?.isRequested = true
            try? SimulatedRewrites.request(on: server)
        }
        server.work(self)
        checkErasures(known: server)
        count("tended")
    }

    /// No object holds a line of a processed request, except what a fenced node has uploaded and the catalog has not adopted.
    private func checkErasures(known server: SimulatedServer, again: Bool = false) {
        let catalog = server.catalog.state.catalog(of: 0)
        let named = Set(catalog.segments.map(\.objectName))
        let processed = catalog.deletes.filter { $0.state == .processed }.map(\.id)
        let words = deletions.keys.filter { processed.contains("request\($0)") && (again || deletions[$0]?.isProcessed == false) }
        if processed.contains(SimulatedRewrites.requestID) { rewrites?.isProcessed = true }
        if words.isEmpty && rewrites == nil || broken != nil { return }
        for word in words { deletions[word]?.isProcessed = true }
        let erased = Set(words.flatMap { deletions[$0]?.covered ?? [] })
        for name in bucket.list("segments/") + bucket.list("wal") where named.contains(name) || !bucket.isFromFencedNode(name) {
            do {
                let lines = try bucket.lines(in: name)
                var left = erased.intersection(rewrites == nil ? lines : lines.map(SimulatedRewrites.original))
                if let rewrites { left.formUnion(due.intersection(lines).filter(rewrites.forbids)) }
                if !left.isEmpty { fault("erased, and in \(name)\(again ? " at the end" : ""): \(left.sorted())") }
            } catch { fault("\(name) is unreadable: \(error)") }
        }
        count("erasures checked")
    }

    // MARK: what befalls servers

    private func disturb() {
        sleep(milliseconds: 20...900)
        guard let server = anyServer ?? begin(), broken?.protectsErasures != true else { return }
        switch simulation.int(in: 0...5) {
        case 0:
            servers.removeAll { $0 === server }
            server.kill()
            count("killed")
        case 1:
            servers.removeAll { $0 === server }
            do { try server.stop(servesTails: hasTails) } catch { server.kill() }
            count("stopped")
        case 2:
            // A wrong verdict that the failure detector would not reach.
            if let other = anyServer, other !== server { server.takeOver(other.catalog.node) }
        default:
            simulation.pause(server.group, nanoseconds: [50, 500, 4000, 9000][simulation.int(in: 0...3)] * 1_000_000)
            count("slept")
        }
        for server in servers where server.isOver {
            servers.removeAll { $0 === server }
            server.kill()
            count("taken over")
        }
        while servers.count < 3 && faults.isEmpty { _ = begin() }
    }

    /// Returns false if the condition does not hold within a simulated minute.
    private func eventually(_ condition: () throws -> Bool) rethrows -> Bool {
        for _ in 0..<120 {
            if try condition() { return true }
            simulation.sleep(Self.second / 2)
        }
        return false
    }

    /// The network is whole again, and one server is left: it has everything, and the bucket has nothing else.
    private func finish() {
        isUnsure = false
        for server in servers { server.wire.isUnsure = false }
        // What was sent before may still arrive.
        simulation.sleep(5 * Self.second)
        for server in servers { server.kill() }
        if faults.isEmpty {
            if let last = begin() {
                do { try settle(last) } catch { if broken == nil { fault("the last server: \(error)") } }
            } else if broken == nil {
                fault("no server begins")
            }
        }
        // Whoever was cut off in between has threads, too.
        killAll()
    }

    func killAll() { for server in byNode.values where !server.isDead { server.kill() } }

    private func settle(_ last: SimulatedServer) throws {
        guard eventually({ last.store.cluster.neighbours.isEmpty }) else {
            return fault("dead nodes stay: \(last.store.cluster.neighbours)")
        }
        check(last)
        guard broken == nil else { return }
        if rewrites != nil { simulation.sleep(SimulatedRewrites.settleTime) }
        var leaks: [String] = []
        let isClean = try eventually {
            last.work(self)
            if rewrites != nil { try last.emptyPartlyDeadObjects() }
            try dropUndecided(last)
            leaks = try self.leaks(last.catalog.load())
            return leaks.isEmpty
        }
        if !isClean { fault("left over: \(leaks)") }
        rewrites?.isSettled = true
        checkErasures(known: last, again: true)
        check(last)
        try last.stop()
    }

    /// An uncommitted segment that is found after an erasure is reported and left to the operator, who drops it.
    private func dropUndecided(_ server: SimulatedServer) throws {
        guard server.store.state.withLock({ !$0.segments.undecided.isEmpty }) else { return }
        let (known, objects) = (try server.catalog.load(), server.store.objects)
        let found = try Reconciler(objects, after: known).reconcile(known, .settled(below: .max), now: simulation.now)
        var drop = ObjectDrop(known, objects: objects, found: found, now: simulation.now)
        checkErasures(known: server, again: true)
        for name in found.undecided.sorted().map(SegmentRecord.objectName) { try drop.add(name) }
        try server.catalog.commit(drop.change).get()
    }

    /// Returns the unprocessed requests, the pending deletions, and the objects that the catalog does not need.
    private func leaks(_ catalog: CatalogState) -> [String] {
        let named = Set(catalog.segments.map(\.objectName))
        // A shared object stays for a while after some of its segments were merged.
        let retired = catalog.lifecycle.retired.values.map { SegmentRecord.objectName($0.object) }.filter { !named.contains($0) }
        return catalog.deletes.filter { $0.state != .processed }.map(\.id) + retired.map { "retired \($0)" }
            + catalog.lifecycle.damagedWAL.keys + bucket.list("segments/").filter { !named.contains($0) }
            + bucket.list("wal/").filter { bucket.holdsData($0) }
    }
}

extension SimulatedBucket {
    /// Whether a segment object arrived after the WAL of its node was sealed.
    fileprivate func isFromFencedNode(_ name: String) -> Bool {
        guard let id = SegmentRecord.id(ofObject: name), let arrival = get(name).flatMap({ Int($0.tag) }) else { return false }
        return list("wal/").filter { BucketLog.parse($0)?.node == OtherServer.node(ofSegment: id) }.compactMap(get).contains {
            BucketLog.isSeal($0.bytes) && Int($0.tag) ?? .max < arrival
        }
    }

    /// False for a seal, and for the empty object that a broken upload leaves.
    fileprivate func holdsData(_ name: String) -> Bool { get(name).map { !$0.bytes.isEmpty && !BucketLog.isSeal($0.bytes) } ?? false }

    fileprivate func lines(in name: String) throws -> [String] {
        guard holdsData(name), let bytes = get(name)?.bytes else { return [] }
        if name.hasPrefix("wal") {
            return WALReplay.read(bytes, file: name, limit: nil, isLast: false).records.map(\.entries.columns).flatMap { entries in
                (0..<entries.count).map { String(decoding: entries.lines[entries.lineRange($0)], as: UTF8.self) }
            }
        }
        let object = MemoryReader(bytes: bytes, name: name)
        var lines: [String] = []
        for range in try object.segmentRanges() {
            let cursor = try SegmentCursor(SegmentReader(name: name, scratch: Scratch()) { ObjectPart(object, range) })
            while !cursor.atEnd {
                lines += try cursor.rows.map { String(decoding: try cursor.line($0), as: UTF8.self) }
                try cursor.pass(cursor.rows)
            }
        }
        return lines
    }
}
