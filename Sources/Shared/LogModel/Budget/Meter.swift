/// Reserves memory for a loop that allocates little at a time: a step ahead, and with a check of the deadline at each step.
public struct Meter {
    private let budget = Budget.current
    private let reservation: Reservation?
    @usableFromInline var credit = 0
    private var step = 4 << 10

    /// - Parameter reservation: by default the current budget's ``Budget/memory``.
    public init(_ reservation: Reservation? = Budget.current?.memory) { self.reservation = reservation }

    @inlinable
    public mutating func reserve(_ bytes: Int) throws(BudgetError) {
        credit &-= bytes
        if credit < 0 { try refill() }
    }

    @usableFromInline
    mutating func refill() throws(BudgetError) {
        try budget?.check()
        try reservation?.reserve(step - credit)
        (credit, step) = (step, min(2 * step, 128 << 10))
    }
}
