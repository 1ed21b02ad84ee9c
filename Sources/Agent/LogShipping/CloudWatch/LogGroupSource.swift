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
    /// By group.
    private var searches: [String: LateEventSearch] = [:]
    private var searchTimes: [String: (due: Int64, count: Int)] = [:]
    /// The groups whose streams cannot be listed.
    private var unlistable: Set<String> = []
    /// The groups whose expired events have been reported, until they have caught up.
    private var expired: Set<String> = []
    /// How far this machine's clock is ahead of AWS', in milliseconds.
    private var clockAhead: Int64 = 0

    /// A new group is listed within so many milliseconds.
    private static let listingDelay: Int64 = 60_000
    private static let pollsPerSearch = 6.0
    /// The first search for late events, and every so many, list more streams.
    private static let searchesPerLongListing = 30
    private static let listingPages = (short: 2, long: 40)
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
        for group in unlistable.intersection(names) {
            notes.append("Cannot list the streams of \(group), so late events in idle streams are missed: allow logs:DescribeLogStreams")
        }
        reader.lines.flow.health.setNotes(names.isEmpty ? ["No log group was found"] : notes)
        return groups
    }

    /// Reports the events that CloudWatch may have deleted while the group was not polled.
    private func checkRetention(of group: LogsClient.Group, _ progress: LogGroupProgress) {
        guard let retention = group.retention, progress.hasAdvanced, progress.final < now.saturatingSubtract(retention)
        else {
            expired.remove(group.name)
            return
        }
        guard expired.insert(group.name).inserted else { return }
        let error = "log group \(group.name) was not polled for longer than its retention, so events may have expired unread"
        reader.lines.flow.gaps.report(
            Gap(
                cause: .expired, subject: group.name, error: error, remedy: "Keep logship running, or raise the retention",
                size: (now.saturatingSubtract(retention) - progress.final) / 1000, unit: .seconds, isExact: false))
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
            state.late[group.name] = LateEvents(lookBack: lookBack, arrivedFrom: start)
            state.isUrgent = true
        }
        if state.late[group.name] == nil {
            // Which late events are stored is not known after an upgrade, or a change of `look_back`.
            state.late[group.name] = LateEvents(lookBack: lookBack, arrivedFrom: now)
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
        if !isOver { try searchIfDue(group.name) }
    }

    private func searchIfDue(_ group: String) throws(AWSError) {
        let (start, interval) = (now, Int64(min(options.pollSeconds * Self.pollsPerSearch, 1800) * 1000))
        let (due, count) = searchTimes[group] ?? (start + interval, 0)
        searchTimes[group] = start < due ? (due, count) : (start + interval, count + 1)
        guard start >= due, let final = state.groups[group]?.final, let arrivedFrom = state.late[group]?.arrivedFrom else { return }
        var search = searches.removeValue(forKey: group) ?? LateEventSearch()
        defer { searches[group] = search }
        let pages = count % Self.searchesPerLongListing == 0 ? Self.listingPages.long : Self.listingPages.short
        for stream in listStreams(of: group, pages: pages) { search.note(stream, arrivedFrom: arrivedFrom, final: final) }
        let isComplete = try search.run(final: final) { (streams, range, eventsMax) throws(AWSError) in
            try readLate(range, streams: streams, of: group, eventsMax: eventsMax)
        }
        if isComplete { state.late[group]?.finishSearch(of: start) }
    }

    /// A policy that was written for an earlier release may not allow this, so a failure does not stop the group.
    private func listStreams(of group: String, pages: Int) -> [LogsClient.Stream] {
        var streams: [LogsClient.Stream] = []
        var page: String?
        do throws(AWSError) {
            for _ in 0..<pages where !isOver {
                let listing = try logs.streams(in: group, page: page)
                streams += listing.streams
                page = listing.next
                if page == nil || listing.streams.last?.lastEvent ?? .max < now - LateEventSearch.ageMax { break }
            }
            unlistable.remove(group)
        } catch {
            metrics.add("logship_listing_failures_total", [("source", name)])
            if unlistable.insert(group).inserted { world.say("source \(name): late events in idle streams may be missed: \(error)") }
        }
        return streams
    }

    /// Ships the late events of some streams that are new. Returns nil if the agent stops.
    private func readLate(
        _ range: ClosedRange<Int64>, streams: [String], of group: String, eventsMax: Int
    ) throws(AWSError) -> LateEventSearch.Finding? {
        var finding = LateEventSearch.Finding()
        var taken = LateHashes()
        var page: String?
        var failure: AWSError?
        repeat {
            let next: LogsClient.Page
            do {
                next = try logs.events(
                    in: group, from: range.lowerBound, to: range.upperBound, pattern: options.pattern, streams: streams, page: page)
            } catch {
                failure = error
                break
            }
            page = next.next
            for (event, (line, request)) in zip(next.events, lines(of: next, in: group)) {
                let isNew = takeLate(event, of: group, into: &taken)
                finding.add(event, isNew: isNew)
                if isNew { reader.lines.take(line, of: event.stream, in: request) }
            }
            reader.lines.flow.tick()
        } while page != nil && !isOver && finding.count <= eventsMax
        guard deliver() else { return nil }
        state.stored(late: taken.hashes, newestArrival: taken.newestArrival, in: group)
        if let failure { throw failure }
        return isOver ? nil : finding
    }

    /// The late events of one read.
    private struct LateHashes {
        var hashes: [UInt64] = []
        var newestArrival = Int64.min
    }

    /// Returns whether an event is late and new.
    private func takeLate(_ event: LogsClient.Event, of group: String, into taken: inout LateHashes) -> Bool {
        guard let hash = state.late[group]?.take(event) else { return false }
        taken.hashes.append(hash)
        taken.newestArrival = max(taken.newestArrival, event.ingested)
        return true
    }

    /// Waits until the events that were read are stored. When the agent stops, they are still delivered.
    private func deliver() -> Bool {
        reader.lines.end(at: 0)
        reader.lines.flow.finish()
        return !reader.lines.flow.batcher.isClosed && ledger.settle(unless: isDelivered)
    }

    private func read(_ pass: LogGroupProgress.Pass, _ range: ClosedRange<Int64>, of group: String) throws(AWSError) {
        guard var progress = state.groups[group] else { return }
        var (found, newest, new, page) = (0, Int64?.none, [UInt64](), String?.none)
        var failure: AWSError?
        var late = LateHashes()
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
            for (event, (line, request)) in zip(next.events, lines(of: next, in: group)) {
                newest = max(newest ?? .min, event.milliseconds)
                // A later pass sees more of the request. Sent now, the line could come again with its ID, and be stored twice.
                let isOfFunction = request == .unknown && functions.contains(group) && event.stream.contains("]")
                if pass == .first && isOfFunction && !line.statesRequest {
                    paces[group] = nil
                    continue
                }
                guard let hash = progress.take(event) else { continue }
                new.append(hash)
                let isLate = takeLate(event, of: group, into: &late)
                searches[group, default: LateEventSearch()].note(event, isLate: isLate, final: progress.final)
                reader.lines.take(line, of: event.stream, in: request)
            }
            reader.lines.flow.tick()
        } while page != nil && !isOver
        if !new.isEmpty || failure != nil { paces[group] = nil }
        guard deliver() else { return }
        state.stored(late: late.hashes, newestArrival: late.newestArrival, in: group)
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

    private func lines(of page: LogsClient.Page, in group: String) -> [(LogEvents.Event, LambdaRequests.Request)] {
        let lines = page.events.map { LogEvents.Event(identifier: $0.identifier, milliseconds: $0.milliseconds, message: $0.message) }
        return Array(zip(lines, requests(of: lines, in: page.events.map(\.stream), group: group)))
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
