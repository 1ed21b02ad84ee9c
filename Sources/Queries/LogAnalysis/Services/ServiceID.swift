import LogModel
import LogQL
import PlainSearch

/// One row of the list of services: a service in one environment, a load balancer or a CloudFront
/// distribution.
public struct ServiceID: Hashable, Comparable, Sendable {
    public enum Kind: String, Sendable {
        case service
        case loadBalancer = "load_balancer"
        case distribution
    }

    /// The labels that tell apart the streams of AWS, which share a service name.
    private static let parts: [(kind: Kind, label: String)] = [
        (.loadBalancer, "lb"), (.distribution, "distribution"),
    ]

    /// The stream labels that name it.
    public let labels: Labels

    public init(ofStream stream: Labels) {
        var own = [ErrorLabel.environment(of: stream)]
        own.append(stream[ErrorLabel.service].map { Label(ErrorLabel.service, $0) })
        let part = Self.parts.map(\.label).first { stream[$0]?.isEmpty == false }
        own.append(part.map { Label($0, stream[$0] ?? "") })
        labels = Labels(own.compactMap(\.self))
    }

    public var service: String { labels[ErrorLabel.service] ?? "" }
    public var environment: String { ErrorLabel.environment(of: labels)?.value ?? "" }
    public var kind: Kind { Self.parts.first { labels.has($0.label) }?.kind ?? .service }
    public var name: String { Self.parts.lazy.compactMap { labels[$0.label] }.first ?? service }

    /// The names of its labels. Services with the same names can share a query.
    var shape: [String] { labels.pairs.map(\.name) }

    /// The labels that its streams lack, because they would make another service of them.
    private var absentNames: [String] {
        [[ErrorLabel.service], ErrorLabel.environments, Self.parts.map(\.label)].flatMap { names in
            names.prefix { !labels.has($0) }
        }
    }

    /// Selects exactly its streams.
    public var matchers: [Matcher] {
        labels.pairs.map { Matcher($0.name, .equal, $0.value) }
            + absentNames.map { Matcher($0, .equal, "") }
    }

    /// Selects the streams of all services with its shape.
    var shapeMatchers: [Matcher] {
        shape.map { Matcher($0, .notEqual, "") } + absentNames.map { Matcher($0, .equal, "") }
    }

    /// Returns the shortest search that tells its lines from those of the others.
    public func search(among others: [ServiceID]) -> String {
        let namesakes = others.filter { $0.service == service }
        let needed = matchers.filter { matcher in
            matcher.name == ErrorLabel.service
                || namesakes.contains { $0.labels[matcher.name] ?? "" != matcher.value }
        }
        let ordered =
            needed.filter { $0.name == ErrorLabel.service }
            + needed.filter { $0.name != ErrorLabel.service }
        return PlainSearch.terms(of: ordered) ?? LogQuery(matchers: ordered).description
    }

    /// Whether the labels of an alert name it, and contradict none of its own.
    public func isNamed(by alert: Labels) -> Bool {
        let names = [ErrorLabel.service] + Self.parts.map(\.label)
        return names.contains { alert.has($0) && alert[$0] == labels[$0] }
            && (names + ErrorLabel.environments).allSatisfy {
                !alert.has($0) || alert[$0] == labels[$0]
            }
    }

    public static func < (left: ServiceID, right: ServiceID) -> Bool {
        (left.name, left.environment, left.labels) < (right.name, right.environment, right.labels)
    }
}
