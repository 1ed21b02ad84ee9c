extension Monitor {
    /// Waits until `body` returns a value, or the current budget is exhausted. A thread of a pool gives up its place meanwhile.
    public func waitUnderBudget<T>(_ body: (inout State) -> T?) throws(BudgetError) -> T {
        if let value = withLock({ body(&$0) }) { return value }
        let budget = Budget.current
        return try PoolThreads.blocking { () throws(BudgetError) in
            while true {
                try budget?.check()
                if let value = wait(nanoseconds: budget == nil ? nil : 50_000_000, body) { return value }
            }
        }
    }
}

/// A lock that is held across I/O. Waiting for it ends with the current budget.
public struct Turn: Sendable {
    private let isTaken = Monitor(false)

    public init() {}

    public func take() throws(BudgetError) { _ = try isTaken.waitUnderBudget { exchange(&$0, with: true) ? nil : true } }

    public func takeIfFree() -> Bool { isTaken.withLock { !exchange(&$0, with: true) } }

    public func release() { isTaken.change { $0 = false } }
}

extension OwnThread {
    /// Runs a call that cannot be interrupted on a thread of its own, and stops waiting for it when the current budget is exhausted.
    public static func runUnderBudget<T: Sendable>(_ body: @escaping @Sendable () -> T) throws(BudgetError) -> T {
        guard let budget = Budget.current else { return body() }
        let result = Monitor<T?>(nil)
        start {
            let value = Budget.$current.withValue(budget, operation: body)
            result.change { $0 = value }
        }
        return try result.waitUnderBudget { $0.take() }
    }
}
