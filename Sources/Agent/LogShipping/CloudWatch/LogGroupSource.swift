import AWS
import LogModel
import LogParsing
import ObjectStores

/// Asks log groups again and again for what is new. What was read is remembered on disk once it is stored.
final class LogGroupSource: Source {
    private let options: LogGroupOptions
    private let logs: LogsClient
    private let reader: ObjectReader
    private let metrics: Metrics
    private let world: World
    private let name: String
    private let ledger: Ledger
    private let isDelivered: @Sendable () -> Bool
    private let lookBack: Int64
    private var state: LogGroupState
    /// By group. An event or a failure removes the entry.
    private var paces: [String: LogGroupPace] = [:]
    /// Of the current round, by group or pattern.
    private var problems: [String: SourceProblem] = [:]
    /// By pattern, the groups of its last listing. They are polled while a listing fails.
    private var listed: [String: [LogsClient.Group]] = [:]
    /// The groups in which Lambda has marked a request.
    private var functions: Set<String> = []
    /// How far this machine's clock is ahead of AWS', in milliseconds.
    private var clockAhead: Int64 = 0

    /// A new group is listed within so many milliseconds.
    private static let listingDelay: Int64 = 60_000
    private static let classRemedy = "Use a log group of the Standard class, or remove it from logship's configuration"

    init(_ options: LogGroupOptions, _ place: SourcePlace) throws {
        let flow = place.flow
        self.options = options
        logs = try AWSClients(options.aws).logs()
        reader = ObjectReader(options.format, flow: flow, lineBytesMax: place.lineBytesMax)
        (metrics, world, name, ledger) = (flow.metrics, flow.world, flow.name, flow.batcher.ledger)
        isDelivered = place.isDelivered
        lookBack = Int64(options.lookBackSeconds * 1000)
        state = try LogGroupState(place, lookBack: lookBack)
    }

    private var isOver: Bool { reader.lines.flow.isOver }

    /// Works until the agent stops.
    func run() {
        while !isOver {
            let began = world.clock.now()
            let listedAt = now
            let groups = listGroups()
            let isListed = problems.isEmpty
            for group in groups where !isOver {
                guard paces[group.name, default: LogGroupPace()].beginRound(ofSeconds: options.pollSeconds) else { continue }
                // One that fails holds back no other.
                attempt(group.name) { () throws(AWSError) in try poll(group) }
            }
            if isListed && !isOver { state.listedAt = listedAt }
            if !isOver { reader.lines.flow.health.recordRound(.read, exchange(&problems, with: [:])) }
            state.save(force: state.isUrgent)
            world.onIdle(true)
            while !isOver && world.clock.now() - began < Int64(options.pollSeconds * 1e9) { OwnThread.sleep(seconds: 0.1) }
        }
    }

    func finish() { state.save(force: true) }

    /// Returns the groups that can be polled, and notes the others.
    private func listGroups() -> [LogsClient.Group] {
        var groups: [LogsClient.Group] = []
        var names: Set<String> = []
        var notes: [String] = []
        for pattern in options.groups {
            let before = listed[pattern] ?? []
            attempt(pattern) { () throws(AWSError) in listed[pattern] = try find(pattern) }
            let found = listed[pattern] ?? []
            for group in found where names.insert(group.name).inserted {
                if group.isReadable {
                    groups.append(group)
                    continue
                }
                notes.append("Skipped log group \(group.name): AWS does not allow polling its class \(group.logClass)")
                if !before.contains(where: { $0.name == group.name }) { world.say("source \(name): \(notes[notes.count - 1])") }
            }
            if !found.isEmpty && !found.contains(where: \.isReadable) && problems[pattern] == nil {
                problems[pattern] = SourceProblem(
                    "AWS does not allow polling the class of any matching log group", remedy: Self.classRemedy)
            }
        }
        reader.lines.flow.health.setNotes(names.isEmpty ? ["No log group was found"] : notes)
        return groups
    }

    /// Reports the events that CloudWatch may have deleted while the group was not polled.
    private func checkRetention(of group: LogsClient.Group, _ progress: LogGroupProgress) {
        guard let retention = group.retention, progress.hasAdvanced, progress.final < now.saturatingSubtract(retention)
        else { return }
        let error = "log group \(group.name) was not polled for longer than its retention, so events may have expired unread"
        reader.lines.flow.health.recordLoss(of: group.name, SourceProblem(error, remedy: "Keep logship running, or raise the retention"))
    }

    private func attempt(_ what: String, _ body: () throws(AWSError) -> Void) {
        do throws(AWSError) { try body() } catch {
            metrics.add("logship_listing_failures_total", [("source", name)])
            world.say("source \(name): \(error)")
            problems[what] =
                error.kind == .refused && error.message.contains("log class")
                ? SourceProblem("\(error)", remedy: Self.classRemedy)
                : SourceProblem(aws: error, needs: "logs:FilterLogEvents and logs:DescribeLogGroups")
        }
    }

    private func find(_ pattern: String) throws(AWSError) -> [LogsClient.Group] {
        // The console and CloudFormation end the ARN of a single group with `:*`.
        if pattern.hasPrefix("arn:") {
            return [LogsClient.Group(name: pattern.hasSuffix(":*") ? String(pattern.dropLast(2)) : pattern, resource: pattern)]
        }
        return pattern.hasSuffix("*") ? try logs.groups(prefix: String(pattern.dropLast())) : [LogsClient.Group(name: pattern)]
    }

    private var now: Int64 { world.clock.now() / 1_000_000 - clockAhead }

    private func poll(_ group: LogsClient.Group) throws(AWSError) {
        if let progress = state.groups[group.name] {
            checkRetention(of: group, progress)
        } else {
            var start = now - Int64(options.startSeconds * 1000)
            // A group that was created during a stop is read from its beginning.
            if let created = group.created, let listedAt = state.listedAt, created >= listedAt - Self.listingDelay {
                start = min(start, created)
            }
            state.groups[group.name] = LogGroupProgress(arrivedFrom: start, final: start - lookBack)
            state.isUrgent = true
        }
        let place = LogGroupName(group)
        reader.begin(key: "", time: 0)
        reader.lines.begin(group: place.name, account: place.account)
        for pass in LogGroupProgress.Pass.allCases {
            if pass == .second && paces[group.name]?.isIdle == true && state.groups[group.name]?.isSecondPassCovered == true { continue }
            while !isOver, let range = state.groups[group.name]?.range(pass, now: now, lookBack: lookBack) {
                try read(pass, range, of: group.name)
                if pass != .final { break }
            }
        }
    }

    private func read(_ pass: LogGroupProgress.Pass, _ range: ClosedRange<Int64>, of group: String) throws(AWSError) {
        guard var progress = state.groups[group] else { return }
        var (found, newest, new, page) = (0, Int64?.none, [UInt64](), String?.none)
        var failure: AWSError?
        repeat {
            let next: LogsClient.Page
            do {
                next = try logs.events(in: group, from: range.lowerBound, to: range.upperBound, pattern: options.pattern, page: page)
            } catch {
                failure = error
                break
            }
            // A clock that is ahead would declare a range complete while events still arrive. The header is precise to a second.
            if let date = next.date { clockAhead = max(0, (world.clock.now().saturatingSubtract(date)) / 1_000_000 - 5000) }
            page = next.next
            found += next.events.count
            let lines = next.events.map { LogEvents.Event(identifier: $0.identifier, milliseconds: $0.milliseconds, message: $0.message) }
            let requests = requests(of: lines, in: next.events.map(\.stream), group: group)
            for (event, (line, request)) in zip(next.events, zip(lines, requests)) {
                newest = max(newest ?? .min, event.milliseconds)
                // A later pass sees more of the request. Sent now, the line could come again with its ID, and be stored twice.
                let isOfFunction = request == .unknown && functions.contains(group) && event.stream.contains("]")
                if pass == .first && isOfFunction && !line.statesRequest {
                    paces[group] = nil
                    continue
                }
                guard let hash = progress.take(event) else { continue }
                new.append(hash)
                reader.lines.take(line, of: event.stream, in: request)
            }
            reader.lines.flow.tick()
        } while page != nil && !isOver
        if !new.isEmpty || failure != nil { paces[group] = nil }
        reader.lines.end(at: 0)
        reader.lines.flow.finish()
        // When the agent stops, what was read is still delivered.
        guard !reader.lines.flow.batcher.isClosed, ledger.settle(unless: isDelivered) else { return }
        if failure == nil && page == nil {
            progress.finish(pass, range, found: found, newest: newest, complete: LogGroupProgress.complete(at: now, lookBack: lookBack))
        }
        state.groups[group] = progress
        if let newest, newest >= progress.final {
            state.stored(new, newest: newest, in: group)
        } else if !new.isEmpty {
            state.isUrgent = true
            state.save(force: false)
        }
        if let failure { throw failure }
    }

    /// Returns Lambda's request for each event of a page.
    private func requests(of events: [LogEvents.Event], in streams: [String], group: String) -> [LambdaRequests.Request] {
        // A filter may leave out the end of one request and the start of the next.
        guard options.pattern?.isEmpty != false else { return events.map { _ in .outside } }
        let boundaries = events.map(\.lambdaBoundary)
        if boundaries.contains(where: { $0 != nil }) { functions.insert(group) }
        return LambdaRequests.requests(of: Array(zip(streams, boundaries)))
    }
}

/// `arn:aws:logs:eu-west-1:123456789012:log-group:/aws/lambda/checkout` → the account and the name.
struct LogGroupName: Equatable {
    var account = ""
    var name: String

    init(_ group: LogsClient.Group) {
        name = group.name
        let parts = group.resource.split(separator: ":", maxSplits: 6, omittingEmptySubsequences: false)
        guard parts.count == 7, parts[5] == "log-group" else { return }
        account = String(parts[4])
        name = parts[6].hasSuffix(":*") ? String(parts[6].dropLast(2)) : String(parts[6])
    }
}
