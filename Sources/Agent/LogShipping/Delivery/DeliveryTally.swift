import Synchronization

/// The targets' responses to the lines of one object or request, so that one of which nothing was stored is not acknowledged.
///
/// Batches in a disk buffer are not counted: their source has been acknowledged before they are sent.
final class DeliveryTally: Sendable {
    private struct Responses {
        var hasStored = false
        var rejection: String?
    }

    private let targets = Mutex<[String: Responses]>([:])

    /// - Parameter reason: the response, if it rejected entries.
    func add(stored: Int, reason: String, target: String) {
        targets.withLock { targets in
            if stored > 0 { targets[target, default: Responses()].hasStored = true }
            if !reason.isEmpty { targets[target, default: Responses()].rejection = reason }
        }
    }

    /// Describes a target that has rejected every line. Valid once the batches have settled.
    var failure: String? {
        for (name, responses) in targets.withLock({ $0 }).sorted(by: { $0.key < $1.key }) where !responses.hasStored {
            if let rejection = responses.rejection { return "target \(name) rejected every line: \(rejection)" }
        }
        return nil
    }
}
