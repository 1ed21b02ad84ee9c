import LogModel
import LogScan
import Synchronization

extension QueryContext {
    /// What the peers have returned so far.
    private final class Mailbox: Sendable {
        struct Reply {
            /// Nil: the peer has failed or declined.
            var bytes: [UInt8]?
            var memory: Reservation
        }

        let replies = Mutex<[Int: Reply]>([:])
        let finished = Mutex<[(rawBytes: Int, nanoseconds: Int64)]>([])

        /// The time that a share should take, judging by the finished ones. A small one says little about a much larger one.
        func expectedNanoseconds(rawBytes: Int) -> Int64 {
            let estimates = finished.withLock { $0 }.filter { $0.rawBytes > 0 && $0.rawBytes >= rawBytes / 8 }.map {
                $0.nanoseconds * Int64(max(1, rawBytes / $0.rawBytes))
            }
            // Without any, a cold read of 100 MB/s is assumed.
            return estimates.isEmpty ? Int64(rawBytes).saturatingMultiply(by: 10) : estimates.sorted()[estimates.count / 2]
        }
    }

    /// Evaluates the rows in `time`: in one piece, or share by share on several nodes. The share of a peer that fails, or is much slower than the
    /// others, is run here; so an error of the query is always this node's own.
    ///
    /// - Parameters:
    ///   - isLight: the query reads little, however much there is.
    ///   - task: what a peer has to do; nil: it cannot be distributed.
    ///   - local: evaluates a snapshot and keeps the result.
    ///   - receive: keeps the result of a peer.
    func evaluate(
        _ time: TimeRange, of pipeline: PipelinePlan, isLight: Bool = false, task: () -> ShareTask?,
        local: (any LogSnapshot) async throws(QueryError) -> Void, receive: (inout ByteReader) throws -> Void
    ) async throws(QueryError) {
        let weight = isLight ? 0 : pipeline.steps.allSatisfy(\.isLineFilter) ? 1 : 4
        guard let distributor, let shares = distributor.shares(of: time, matching: pipeline.matching, weight: weight),
            let task = task()?.bytes
        else {
            return try await local(snapshot)
        }
        let (mailbox, budget, start) = (Mailbox(), budget, budget.elapsed)
        let (events, wake) = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
        let failure = await withTaskGroup(of: Void.self) { group -> QueryError? in
            defer { group.cancelAll() }
            var open = shares.indices.filter { shares[$0].send != nil }
            for number in open {
                group.addTask {
                    let reply = Mailbox.Reply(bytes: await shares[number].send?(task), memory: Reservation(in: budget.overhead))
                    reply.memory.charge(reply.bytes?.count ?? 0)
                    if reply.bytes != nil { mailbox.finished.withLock { $0.append((shares[number].rawBytes, budget.elapsed - start)) } }
                    mailbox.replies.withLock { $0[number] = reply }
                    wake.yield()
                }
            }
            group.addTask { while (try? await Task.sleep(for: .milliseconds(50))) != nil { wake.yield() } }
            do throws(QueryError) {
                for share in shares where share.send == nil { try await local(share.snapshot) }
                mailbox.finished.withLock { $0.append((shares[0].rawBytes, budget.elapsed - start)) }
                var iterator = events.makeAsyncIterator()
                while !open.isEmpty {
                    try check()
                    let arrived = mailbox.replies.withLock { $0.popFirst() }
                    let overdue = open.first { number in
                        let expected = mailbox.expectedNanoseconds(rawBytes: shares[number].rawBytes)
                        return budget.elapsed - start > distributor.patience.saturatingAdd(expected.saturatingMultiply(by: 3))
                    }
                    guard let number = arrived?.key ?? overdue else {
                        await iterator.next()
                        continue
                    }
                    // A late reply to a share that was run here is ignored.
                    guard let place = open.firstIndex(of: number) else { continue }
                    open.remove(at: place)
                    let isUsed = try take(arrived?.value.bytes, receive)
                    shares[number].finished(isUsed)
                    if !isUsed { try await local(shares[number].snapshot) }
                }
            } catch { return error }
            return nil
        }
        if let failure { throw failure }
    }

    /// Returns false, and keeps nothing, unless the reply is intact.
    private func take(_ reply: [UInt8]?, _ receive: (inout ByteReader) throws -> Void) throws(QueryError) -> Bool {
        guard let reply else { return false }
        var (isIntact, failure) = (false, QueryError?.none)
        do throws(FormatError) {
            try PeerMessage.decode(reply, ShareTask.resultMagic) { reader throws(FormatError) in
                isIntact = true
                do {
                    let (scanned, statistics) = (try reader.wholeNumber(), try QueryStatistics(&reader))
                    add(statistics)
                    try countScanned(scanned)
                    try receive(&reader)
                } catch { failure = error as? QueryError ?? QueryError(.internal, "invalid result of a peer: \(error)") }
            }
        } catch { if isIntact { throw failure ?? QueryError(.internal, "invalid result of a peer: \(error)") } }
        if let failure { throw failure }
        return isIntact
    }
}
