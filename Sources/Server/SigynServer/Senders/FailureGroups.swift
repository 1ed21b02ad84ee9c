import Delivery
import LogModel

/// Divides the failures of one source among its alerts. Failures that begin in the same report share
/// an alert, and a later one gets another, so that it notifies although the first lasts.
///
/// A failure is identified by its check and subject, never by the text of its error.
struct FailureGroups: Equatable {
    private typealias Failure = AgentReport.Failure

    private struct Member: Equatable {
        /// Checksums of the failure's identity and of its kind.
        var id: UInt32
        var kind: UInt32
        /// Nil while it lasts.
        var endedAt: Timestamp?
    }

    private struct Group: Equatable {
        /// Empty for the group that began while the source had no other failure.
        var name: String
        /// The newest first.
        var members: [Member] = []

        var isFailing: Bool { members.contains { $0.endedAt == nil } }

        func isFailing(of kind: UInt32) -> Bool {
            members.contains { $0.endedAt == nil && $0.kind == kind }
        }
    }

    private static let groupsMax = 20
    private static let membersMax = 20
    /// One cause may keep reaching new subjects, such as every new object of a bucket. After so many
    /// alerts, they join the last one.
    private static let groupsPerKindMax = 3
    /// A failure that returns within this time, as after a restart, returns to its group.
    private static let memory = 600 * Timestamp.nanosecondsPerSecond

    /// The oldest first.
    private var groups: [Group] = []

    init() {}

    var isEmpty: Bool { groups.isEmpty }

    /// Returns the failing groups with their reported failures. A full report may have none of some.
    func failing(in source: AgentReport.Source) -> [(name: String, failures: [AgentReport.Failure])]
    {
        groups.filter(\.isFailing).map { group in
            let ids = Set(group.members.map(\.id))
            return (group.name, source.failures.filter { ids.contains($0.id) })
        }
    }

    /// - Parameter wasFull: the previous report may have left failures out.
    mutating func update(_ source: AgentReport.Source, wasFull: Bool, at now: Timestamp) {
        let wasFailing = groups.contains(where: \.isFailing)
        let known = Set(groups.flatMap(\.members).map(\.id))
        // The subjects of a queue are its messages, which say nothing about the cause.
        let perKindMax = source.type == "sqs" ? 1 : Self.groupsPerKindMax
        var newName: String?
        for (position, failure) in source.failures.enumerated() {
            // A failure that is listed after a known one is older, and was only left out so far.
            let newer = source.failures[..<position].last {
                wasFull && $0.kind == failure.kind && known.contains($0.id)
            }
            let alike = groups.filter { $0.isFailing(of: failure.kindID) }.map(\.name)
            var name = self.name(ofGroupWith: failure) ?? newer.flatMap(self.name(ofGroupWith:))
            if name == nil && alike.count >= perKindMax { name = alike.last }
            if name == nil && groups.count >= Self.groupsMax { name = groups.last?.name }
            if name == nil { newName = newName ?? (wasFailing ? failure.identity : "") }
            add(failure, to: name ?? newName ?? "")
        }
        endMembers(missingFrom: source.failures, at: now)
    }

    private func name(ofGroupWith failure: Failure) -> String? {
        groups.first { $0.members.contains { $0.id == failure.id } }?.name
    }

    private mutating func add(_ failure: Failure, to name: String) {
        let index = groups.firstIndex { $0.name == name } ?? groups.count
        if index == groups.count { groups.append(Group(name: name)) }
        let member = Member(id: failure.id, kind: failure.kindID)
        let others = groups[index].members.filter { $0.id != member.id }
        groups[index].members = [member] + others.prefix(Self.membersMax - 1)
    }

    private mutating func endMembers(missingFrom failures: [Failure], at now: Timestamp) {
        let listed = Set(failures.map(\.id))
        // A full report leaves out the oldest failures of a kind.
        var cutKinds = failures.count >= AgentReport.detailsMax ? Set(failures.map(\.kindID)) : []
        for index in groups.indices {
            let members = groups[index].members
            groups[index].members = members.compactMap { member in
                var member = member
                let lasts = listed.contains(member.id) || cutKinds.contains(member.kind)
                if !lasts { member.endedAt = member.endedAt ?? now }
                return now.saturatingSubtract(member.endedAt ?? now) < Self.memory ? member : nil
            }
            cutKinds.subtract(members.filter { listed.contains($0.id) }.map(\.kind))
        }
        groups.removeAll { $0.members.isEmpty }
    }
}

extension FailureGroups {
    init(_ json: JSONValue) throws(FormatError) {
        let invalid = FormatError(.invalid("expected groups with a name and members"), at: 0)
        for stored in json.array ?? [] {
            guard let name = stored["name"]?.string, let members = stored["members"]?.array else {
                throw invalid
            }
            var group = Group(name: name)
            for member in members {
                guard let id = member[0]?.integer.flatMap({ UInt32(exactly: $0) }),
                    let kind = member[1]?.integer.flatMap({ UInt32(exactly: $0) })
                else { throw invalid }
                group.members.append(Member(id: id, kind: kind, endedAt: member[2]?.integer))
            }
            groups.append(group)
        }
    }

    var json: JSONValue {
        let stored = groups.map { group in
            let members = group.members.map { member in
                let numbers = [Int64(member.id), Int64(member.kind), member.endedAt]
                return JSONValue.array(numbers.compactMap(\.self).map { .number("\($0)") })
            }
            return JSONValue.members([("name", .text(group.name)), ("members", .array(members))])
        }
        return .array(stored)
    }
}

extension AgentReport.Failure {
    fileprivate var identity: String { check + " " + subject }
    fileprivate var id: UInt32 { CRC32C.checksum(Array(identity.utf8)) }
    fileprivate var kindID: UInt32 { CRC32C.checksum(Array(kind.utf8)) }
}
