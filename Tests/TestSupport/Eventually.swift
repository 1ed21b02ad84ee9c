import Glibc

/// A condition that did not become true within ``Loopback/patienceSeconds``.
public struct ConditionTimeout: Error {
    let place: String
}

/// Short enough to add little to a test, long enough to leave the cores to what is awaited.
private let pollMicroseconds: UInt32 = 10_000

/// Blocks until `isDone` returns true. Wait for the end of an operation and check its result afterwards, so that a wrong result fails at once.
public func eventually(file: String = #fileID, line: Int = #line, _ isDone: () throws -> Bool) throws {
    let deadline = monotonicSeconds() + Double(Loopback.patienceSeconds)
    while try !isDone() {
        if monotonicSeconds() > deadline { throw ConditionTimeout(place: "\(file):\(line)") }
        usleep(pollMicroseconds)
    }
}

/// Suspends until `isDone` returns true, without holding a thread of the cooperative pool.
public func eventuallyAsync(file: String = #fileID, line: Int = #line, _ isDone: () async throws -> Bool) async throws {
    let deadline = monotonicSeconds() + Double(Loopback.patienceSeconds)
    while try await !isDone() {
        if monotonicSeconds() > deadline { throw ConditionTimeout(place: "\(file):\(line)") }
        try await Task.sleep(for: .microseconds(pollMicroseconds))
    }
}
