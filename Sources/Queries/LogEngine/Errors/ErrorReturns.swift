import LineStages
import LogModel
import LogQL

/// Decides whether a resolved error has come back. A later line is a return, unless its version
/// was outdated.
///
/// A fixed version need not log any error, so the versions that a service runs are read from its
/// last lines of any level. Without evidence of a newer version, a line is a return.
struct ErrorReturns {
    /// A version in an environment.
    private struct Deployment: Hashable {
        let environment: String
        let version: String
    }

    /// The first time of each deployment among some lines.
    private typealias Sample = [Deployment: Timestamp]

    private static let sampleLines = 1000
    private static let lookback = 30 * UTCDay.nanoseconds

    private let context: QueryContext
    /// By service, and by the time before which they were taken.
    private var samples: [String: [Timestamp: Sample]] = [:]

    init(_ context: QueryContext) { self.context = context }

    /// - Parameter span: occurrences of the group in the key's environment.
    mutating func hasReturned(
        _ key: ErrorKey, _ span: ErrorSpan, resolved: Timestamp
    ) async throws(QueryError) -> Bool {
        for version in span.versions where version.last > resolved {
            if version.name.isEmpty { return true }
            guard try await isOutdated(version, of: key, resolved: resolved) else { return true }
        }
        return false
    }

    private mutating func isOutdated(
        _ version: ErrorSpan.Version, of key: ErrorKey, resolved: Timestamp
    ) async throws(QueryError) -> Bool {
        let before = try await sample(of: key.service, before: resolved).keys
        let after = try await sample(of: key.service, before: version.last).keys
        let isOnlyVersion = [before, after].joined().allSatisfy { $0.version == version.name }
        if isOnlyVersion && !before.isEmpty { return false }
        let failures = try await failingVersions(of: key, before: resolved)
        let failed = failures.first { $0.name == version.name }?.first
        // Some applications state their version only with an error.
        if before.isEmpty, let latest = failures.first(where: { !$0.name.isEmpty }) {
            let isOlder = VersionNumber.isOlder(version.name, than: latest.name)
            if isOlder ?? (failed ?? .max < latest.first) { return true }
        }
        if try await isReplaced(version.name, of: key, at: resolved, failed: failed) { return true }
        // The fix may be deployed after the resolution. That excuses only the versions that were
        // known to fail.
        guard failed != nil else { return false }
        return try await isReplaced(version.name, of: key, at: version.last, failed: failed)
    }

    private func failingVersions(
        of key: ErrorKey, before end: Timestamp
    ) async throws(QueryError) -> [ErrorSpan.Version] {
        let group = key.inEnvironment(nil)
        let time = TimeRange(start: end.saturatingSubtract(Self.lookback), end: end)
        let history = ErrorHistory(matchers: key.query.matchers, context: context, name: "\(end)")
        return try await history.spans(of: [group], in: time)[group]?.versions ?? []
    }

    /// Returns whether the service ran a newer version at some time.
    ///
    /// - Parameter failed: when this version first had the error, if before the resolution.
    private mutating func isReplaced(
        _ version: String, of key: ErrorKey, at time: Timestamp, failed: Timestamp?
    ) async throws(QueryError) -> Bool {
        let running = try await sample(of: key.service, before: time)
        let ownTimes = running.filter { $0.key.version == version }.values
        let known = min(failed ?? .max, ownTimes.min() ?? .max)
        for (other, began) in running where other.version != version {
            let isLocal = key.environment == nil || key.environment == other.environment
            if let isOlder = VersionNumber.isOlder(version, than: other.version) {
                // Staging is usually ahead, which does not excuse a failed fix in production.
                if isOlder && (isLocal || failed != nil) { return true }
            } else if isLocal && known < began {
                // Hashes are in the order of their appearance.
                if try await sample(of: key.service, before: known)[other] == nil { return true }
            }
        }
        return false
    }

    private mutating func sample(
        of service: String, before end: Timestamp
    ) async throws(QueryError) -> Sample {
        if let sample = samples[service]?[end] { return sample }
        let request = LogQueryRequest(
            query: LogQuery(matchers: [Matcher(ErrorLabel.service, .equal, service)]),
            time: TimeRange(start: end.saturatingSubtract(Self.lookback), end: end),
            limit: Self.sampleLines)
        var sample = Sample()
        try await context.forEachLine(of: request) { line in
            guard let version = line.applicationVersion else { return }
            let environment = ErrorLabel.environment(of: line.labels)?.value ?? ""
            sample[Deployment(environment: environment, version: version)] = line.entry.time
        }
        samples[service, default: [:]][end] = sample
        return sample
    }
}

extension TailLine {
    /// As ``ErrorSink`` reads it.
    fileprivate var applicationVersion: String? {
        func text(_ bytes: some Collection<UInt8>) -> String {
            String(decoding: bytes.prefix(ApplicationVersion.bytesMax), as: UTF8.self)
        }
        let labelled = ApplicationVersion.labels.map { value(of: $0).map { text($0.utf8) } }
        if let version = labelled.dropLast().compactMap(\.self).first { return version }
        let own = entry.line.withUnsafeBytes { ApplicationVersion.withValue(in: $0) { text($0) } }
        return own ?? labelled[labelled.count - 1]
    }
}
