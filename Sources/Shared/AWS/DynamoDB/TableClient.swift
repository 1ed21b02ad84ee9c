import Delivery
import HTTPTransport
import LogModel

/// One table of DynamoDB whose attributes are texts. Reads see all writes before them. Safe to share; every call blocks.
///
///     let table = try TableClient(AWSOptions(region: "eu-west-1"), table: "logs")
///     try table.put(["id": "7", "text": "seven"], ifAbsent: "id")          // false: there is one
public final class TableClient: Sendable {
    public typealias Item = [String: String]

    /// What one call of BatchWriteItem takes.
    private static let batchMax = 25

    private let caller: AWSCaller
    private let endpoint: Endpoint
    private let surroundings: Surroundings
    public let name: String

    /// - Throws: `refused` when the options' endpoint is no address.
    public init(
        _ options: AWSOptions, table name: String, credentials: CredentialChain = .standard(), surroundings: Surroundings = .system
    ) throws(AWSError) {
        let address = options.endpoint ?? SharedSettings(surroundings).endpoint(of: "dynamodb", region: options.region)
        endpoint = try Endpoint(address)
        (self.name, self.surroundings) = (name, surroundings)
        caller = AWSCaller(options, service: "dynamodb", chain: credentials, surroundings: surroundings)
    }

    /// - Returns: nil when it is not there.
    public func get(_ key: Item) throws(AWSError) -> Item? {
        try call("GetItem", [("Key", Self.json(key)), ("ConsistentRead", .boolean(true))])["Item"].map(Self.item)
    }

    /// Puts an item, whatever was there.
    public func put(_ item: Item) throws(AWSError) { _ = try call("PutItem", [("Item", Self.json(item))]) }

    /// Puts an item unless one with its key is there.
    ///
    /// - Parameter attribute: one of the key.
    /// - Returns: false when there is one. It may have been put by this very call, if an answer was lost.
    public func put(_ item: Item, ifAbsent attribute: String) throws(AWSError) -> Bool {
        try put(item, "attribute_not_exists(#a)", attribute, nil)
    }

    /// Puts an item in place of one whose attribute has this value.
    public func put(_ item: Item, where attribute: String, is value: String) throws(AWSError) -> Bool {
        try put(item, "#a = :v", attribute, value)
    }

    private func put(_ item: Item, _ condition: String, _ attribute: String, _ value: String?) throws(AWSError) -> Bool {
        var members: [(name: String, value: JSONValue)] = [
            ("Item", Self.json(item)), ("ConditionExpression", .text(condition)),
            // Many words are reserved: names go by a sign.
            ("ExpressionAttributeNames", .members([("#a", .text(attribute))])),
        ]
        if let value { members.append(("ExpressionAttributeValues", Self.json([":v": value]))) }
        do {
            _ = try call("PutItem", members)
            return true
        } catch {
            if error.code == "ConditionalCheckFailedException" { return false }
            throw error
        }
    }

    /// Items of a partition in the order of their sort key, both bounds included.
    public func query(
        partition: (name: String, value: String), sort: String, from first: String, to last: String, attributes: [String]
    ) throws(AWSError) -> [Item] {
        var names: [(name: String, value: JSONValue)] = [("#p", .text(partition.name)), ("#s", .text(sort))]
        for (number, attribute) in attributes.enumerated() { names.append(("#a\(number)", .text(attribute))) }
        var items: [Item] = []
        var next: JSONValue?
        repeat {
            var members: [(name: String, value: JSONValue)] = [
                ("KeyConditionExpression", .text("#p = :p AND #s BETWEEN :f AND :l")), ("ExpressionAttributeNames", .members(names)),
                ("ExpressionAttributeValues", Self.json([":p": partition.value, ":f": first, ":l": last])),
                ("ProjectionExpression", .text(attributes.indices.map { "#a\($0)" }.joined(separator: ","))),
                ("ConsistentRead", .boolean(true)),
            ]
            if let next { members.append(("ExclusiveStartKey", next)) }
            let answer = try call("Query", members)
            items += (answer["Items"]?.array ?? []).map(Self.item)
            next = answer["LastEvaluatedKey"]
        } while next?.object?.isEmpty == false
        return items
    }

    /// - Parameter keys: those that are not there are fine.
    public func delete(_ keys: [Item]) throws(AWSError) {
        var left = keys.map { key in JSONValue.members([("DeleteRequest", .members([("Key", Self.json(key))]))]) }
        var throttled = 0
        while !left.isEmpty {
            let part = Array(left.prefix(Self.batchMax))
            let answer = try perform("BatchWriteItem", [("RequestItems", .members([(name, .array(part))]))])
            left.removeFirst(part.count)
            let unprocessed = answer["UnprocessedItems"]?[name]?.array ?? []
            left += unprocessed
            throttled = unprocessed.isEmpty ? 0 : throttled + 1
            if throttled == 0 { continue }
            // DynamoDB processes at least one item of each call, so the retries need no limit unless a server breaks that rule.
            guard unprocessed.count < part.count || caller.options.retry.allowsRetry(afterFailures: throttled) else {
                throw AWSError(.unreachable, "BatchWriteItem on \(name): no item was processed")
            }
            surroundings.pause(caller.options.retry.pauseSeconds(afterFailures: throttled, random: surroundings.random()))
        }
    }

    private func call(_ operation: String, _ members: [(name: String, value: JSONValue)]) throws(AWSError) -> JSONValue {
        try perform(operation, [("TableName", .text(name))] + members)
    }

    private func perform(_ operation: String, _ members: [(name: String, value: JSONValue)]) throws(AWSError) -> JSONValue {
        try caller.perform("DynamoDB_20120810.\(operation)", "1.0", on: name, at: endpoint, members)
    }

    private static func json(_ item: Item) -> JSONValue {
        .members(item.sorted { $0.key < $1.key }.map { ($0.key, .members([("S", .text($0.value))])) })
    }

    private static func item(_ json: JSONValue) -> Item {
        Dictionary((json.object ?? []).compactMap { member in member.value["S"]?.string.map { (member.name, $0) } }) { $1 }
    }
}
