import APIClient
import APIParameters
import Glibc
import LogModel
import LogqLines
import LokiAPI

/// Prints the lines of a query as they arrive, and connects again when the connection breaks.
struct Follower {
    /// Attempts in a row to connect again, about two minutes, before it gives up.
    private static let attemptsMax = 20
    /// The history that Loki is asked for after a break: the maximum by default. Sigyn sends all of it.
    private static let missedMax = 5000
    /// The close code when the credential has expired or was revoked.
    private static let refusedCloseCode = 1008

    let query: String
    let start: Timestamp
    let limit: Int
    let delaySeconds: Int
    let server: ServerOptions

    func run(_ printer: inout ResultPrinter) throws -> Never {
        guard limit > 0 else { throw CommandFailure(sentence: "--limit expects a number above 0, not \(limit)") }
        guard (0...5).contains(delaySeconds) else {
            throw CommandFailure(sentence: "--delay-for expects 0 to 5 seconds, not \(delaySeconds)")
        }
        let client = try server.client()
        var tail = try client.tail(query, start: start, limit: limit, delaySeconds: delaySeconds)
        var progress = TailProgress()
        // After a break: how many more lines from before its end would fill the history of a server that limits it.
        var missed: (left: Int, before: Timestamp)?
        var isComplete = false
        while true {
            let message: TailResponse
            do throws(TailStream.End) { message = try tail.next() } catch {
                switch error {
                // With a refreshed token the tail resumes; a revoked credential fails at the next attempt.
                case .dropped(let reason), .closed(TailResponse.incompleteCloseCode, let reason),
                    .closed(Self.refusedCloseCode, let reason) where client.authorization != nil:
                    let time = progress.connectsAgain(now: WallClock.system.now(), isUnlimited: isComplete) ?? start
                    server.warn([
                        "connection lost (\(reason)); reconnecting; lines older than \(printer.time.nanoseconds(time)) that arrive meanwhile are not shown"
                    ])
                    let resumed = try connectAgain(client, from: time)
                    (tail, missed) = (resumed.tail, isComplete ? nil : (resumed.limit, WallClock.system.now()))
                    continue
                case .closed(let code, let reason):
                    throw CommandFailure(sentence: "the server ended the tail with code \(code)\(reason.isEmpty ? "" : ": \(reason)")")
                case .badMessage(let reason): throw CommandFailure(sentence: reason)
                }
            }
            isComplete = isComplete || message.endsHistory
            let isFirst = printer.count == 0
            try printer.print(progress.received(message.streams))
            printer.out.flush()
            if isFirst { server.warn(printer.warnings) }
            let dropped = message.dropped.count + message.droppedUnnamed
            if dropped > 0 {
                let first = message.dropped.first.map { ", the first of \($0.labels) at \(printer.time.nanoseconds($0.time))" }
                server.warn(["the server dropped \(dropped) lines (rate too high)\(first ?? "")"])
            }
            if let (left, before) = missed {
                let rest = left - message.streams.reduce(0) { $0 + $1.entries.count { $0.time < before } }
                missed = rest > 0 ? (rest, before) : nil
                if rest <= 0 { server.warn(["lines may be missing: the server limits what it sends after a broken connection"]) }
            }
        }
    }

    private func connectAgain(_ client: LokiClient, from start: Timestamp) throws -> (tail: TailStream, limit: Int) {
        var (limit, attempts) = (Self.missedMax, 0)
        while true {
            do throws(LokiClientError) {
                return (try client.tail(query, start: start, limit: limit, delaySeconds: delaySeconds, history: .all), limit)
            } catch {
                // The server's limit is lower: then as many as it gave at first.
                if error.kind == .refused(status: 400), limit > self.limit {
                    limit = self.limit
                    continue
                }
                attempts += 1
                guard error.isTransient, attempts < Self.attemptsMax else { throw error }
                usleep(UInt32(min(100_000 << attempts, 8_000_000)))
            }
        }
    }
}
