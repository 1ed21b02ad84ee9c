import LogEngine
import LogModel
import LokiAPI

/// One unit of work from its arrival until its response is sent. Its memory stays reserved for as long as this object lives.
public final class Work: Sendable {
    /// The admission of the running work, if its class has a queue.
    @TaskLocal public static var ticket: QueryAdmission.Ticket?

    public let kind: WorkClass
    public let budget: Budget
    /// Where it may compute and block; nil: on the caller's thread.
    public let executor: (any TaskExecutor)?
    private let tenant: String
    private let scheduler: WorkScheduler

    init(_ kind: WorkClass, tenant: String, budget: Budget, executor: (any TaskExecutor)?, scheduler: WorkScheduler) {
        (self.kind, self.tenant, self.budget, self.executor, self.scheduler) = (kind, tenant, budget, executor, scheduler)
    }

    /// Reserves memory before admission, for a request's body.
    public func reserve(_ bytes: Int) throws(APIError) {
        let failure = Budget.$current.withValue(budget) { () -> BudgetError? in
            do throws(BudgetError) { try budget.memory.reserve(bytes) } catch { return error }
            return nil
        }
        if let failure { throw rejection(failure) }
    }

    /// Waits for admission, then runs `body` on the threads of its class and under its budget.
    ///
    /// - Parameter isBrief: `body` computes less than a change of threads costs, and does not block; it stays on the caller's thread.
    /// - Throws: what `body` throws, or the ``APIError`` for a full queue or an exhausted budget.
    public func run<T: Sendable>(isBrief: Bool = false, _ body: @Sendable () async throws -> T) async throws -> T {
        let ticket = try await scheduler.queue(of: kind)?.enter(tenant, patience: budget.nanosecondsLeft.map { .nanoseconds($0) })
        scheduler.began(self)
        defer {
            scheduler.ended(self)
            ticket?.leave()
        }
        do {
            let result = try await withTaskCancellationHandler {
                try await Self.$ticket.withValue(ticket) {
                    try await Budget.$current.withValue(budget) {
                        guard let executor, !isBrief else { return try await body() }
                        return try await withTaskExecutorPreference(executor, operation: body)
                    }
                }
            } onCancel: {
                budget.stop(.cancelled)
            }
            // An interrupted read has an arbitrary result; a write that has succeeded stays a success.
            if [.query, .peerRows, .peerShare].contains(kind) { try budget.check() }
            return result
        } catch { throw explained(error) }
    }

    /// Whatever fails after the budget is exhausted has failed because of that.
    private func explained(_ error: any Error) -> any Error {
        let status = (error as? APIError)?.status
        // A read from the bucket gives up just before the deadline.
        if kind == .query, status == 503, let left = budget.nanosecondsLeft, left < 20_000_000 { budget.stop(.timedOut) }
        guard let failure = error as? BudgetError ?? budget.failure else { return error }
        let rejection = rejection(failure)
        // The queue and the WAL have more exact messages.
        return status == rejection.status || kind == .push && failure == .timedOut ? error : rejection
    }

    private func rejection(_ failure: BudgetError) -> APIError {
        scheduler.count(failure)
        switch (kind, failure) {
        case (.push, _): return APIError(push: failure)
        case (.query, _), (.tail, _), (.rule, _), (_, .cancelled): return APIError(QueryError(failure))
        case (_, .busy): return APIError(429, failure.description)
        case (_, .tooLarge): return APIError(413, failure.description)
        case (_, .timedOut):
            return APIError(504, "the request timed out after \(WorkScheduler.adminTimeout / .nanosecondsPerSecond) s")
        case (_, .regexTooSlow): return APIError(400, failure.description)
        }
    }
}

extension APIError {
    public init(_ error: QueryError) {
        let status =
            switch error.kind {
            case .badRequest, .limit: 400
            case .conflict: 409
            case .overloaded: 429
            case .unavailable: 503
            case .timeout: 504
            case .cancelled: 499
            case .storage, .internal: 500
            }
        self.init(status, error.message)
    }

    public init(_ error: StorageError) {
        switch error.kind {
        case .overloaded: self.init(429, error.message)
        case .unavailable: self.init(503, error.message)
        case .corrupt, .cannotOpen: self.init(500, error.message)
        }
    }
}
