import LogModel

/// Keeps the memory of a decoded push reserved for as long as the push exists. It is not part of the push's value.
struct PushMemory: Sendable, Equatable {
    private let reservation: Reservation?

    init(_ reservation: Reservation? = nil) { self.reservation = reservation }

    static func == (a: PushMemory, b: PushMemory) -> Bool { true }
}

extension Reservation {
    package func reserve(push bytes: Int) throws(APIError) {
        do throws(BudgetError) { try reserve(bytes) } catch { throw APIError(push: error) }
    }
}

extension APIError {
    /// The response to a push that its budget has stopped. Agents retry after 429 and 503.
    public init(push error: BudgetError) {
        Budget.current?.stop(error)
        switch error {
        case .busy(let setting): self.init(429, "too many pushes are in flight (\(setting)), try again later")
        case .tooLarge(let setting, let limit):
            self.init(
                413,
                "push body too large: it needs more than the \(limit) bytes of memory that \(setting) leaves for pushes; send smaller batches"
            )
        case .timedOut: self.init(503, "the push was not decoded in time, try again later")
        case .cancelled: self.init(503, "the server is stopping")
        case .regexTooSlow: self.init(400, error.description)
        }
    }
}
