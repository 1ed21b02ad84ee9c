import LogModel

/// Runs AWS Lambda invocations. Each ends before its deadline, with the counts of its records.
public final class LambdaWorker {
    enum Answer: Equatable {
        case done(String)
        /// Lambda retries the whole event.
        case failed(String)
    }

    private let config: ShipConfig
    private let world: World
    private let place: AWSPlace
    /// Nil after a timeout: the session that was blocked is abandoned with its batches.
    private var session: LambdaSession?

    public init(_ config: ShipConfig, world: World = .system, place: AWSPlace = AWSPlace()) throws {
        (self.config, self.world, self.place) = (config, world, place)
        session = try LambdaSession(config, world: world, place: place)
    }

    /// Reports to Lambda why the function cannot start.
    public static func failStart(api: String, _ reason: String) { LambdaRuntime(api: api).failStart(reason) }

    /// Takes events until the Runtime API is gone.
    public func run(api: String) throws {
        let runtime = LambdaRuntime(api: api)
        while true {
            let invocation = try runtime.next()
            switch try handle(invocation.body, deadlineMilliseconds: invocation.deadlineMilliseconds) {
            case .done(let body): try runtime.respond(invocation, body)
            case .failed(let reason): try runtime.fail(invocation, reason, type: "Logship.Delivery")
            }
        }
    }

    func handle(_ body: [UInt8], deadlineMilliseconds: Int64) throws -> Answer {
        let session = try exchange(&session, with: nil) ?? LambdaSession(config, world: world, place: place)
        let left = max(0, deadlineMilliseconds.saturatingMultiply(by: 1_000_000).saturatingSubtract(world.clock.now()))
        let result = Monitor<LambdaSession.Outcome?>(nil)
        OwnThread.start {
            let outcome = session.handle(body)
            result.change { $0 = outcome }
        }
        // A fifth of the time, at most two seconds, is left for the response.
        let outcome = result.wait(nanoseconds: min(left - min(left / 5, 2 * Timestamp.nanosecondsPerSecond), 1 << 60)) { $0 }
        let records = session.takeCounts()
        if outcome == nil { session.abandon() } else { self.session = session }
        switch outcome ?? .failed("lines were not stored before the function's timeout") {
        case .failed(let reason): return .failed("\(reason); records: \(records.text)")
        case .done(nil): return .done(JSONValue.members([("records", records)]).text)
        case .done(let failed?):
            let items = JSONValue.array(failed.map { .members([("itemIdentifier", .text($0))]) })
            return .done(JSONValue.members([("batchItemFailures", items), ("records", records)]).text)
        }
    }
}
