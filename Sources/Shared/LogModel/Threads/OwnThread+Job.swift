extension OwnThread {
    /// A blocking call that runs beside its caller, who collects the result later.
    public struct Job<Value: Sendable, Failure: Error>: Sendable {
        private let result = Monitor<Result<Value, Failure>?>(nil)

        public init(_ body: @escaping @Sendable () throws(Failure) -> Value) {
            OwnThread.start { [result] in
                let outcome = Result(catching: body)
                result.change { $0 = outcome }
            }
        }

        public func wait() throws(Failure) -> Value { try result.wait { $0 }!.get() }
    }
}
