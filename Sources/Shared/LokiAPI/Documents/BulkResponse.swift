import LogModel

/// The responses of `_bulk`.
///
///     {"took":3,"errors":false,"items":[{"create":{"_index":"shop","_id":"7","status":201,"result":"created"}}]}
public enum BulkResponse {
    private static let created = 201
    /// Elasticsearch's type of a 429, by which some clients decide to retry.
    private static let retryType = "es_rejected_execution_exception"
    /// Fluent Bit reads 512,000 bytes by default, and sends a chunk again if its response is larger.
    private static let briefBytesMax = 480_000

    /// A status for each item, in the order of the request.
    ///
    /// - Parameters:
    ///   - firstIdentifier: items without an `_id` are numbered from it. These IDs are not stored.
    ///   - isBrief: for a client that only checks which statuses occur. Items have no index
    ///     and ID, and beyond a size limit only the first item with each status is listed.
    public static func items(
        _ items: PushItems, rejections: PushRejections, milliseconds: Int, firstIdentifier: Int64 = 0, isBrief: Bool = false
    ) -> [UInt8] {
        /// The status of an accepted item, then that for each reason.
        let statuses = ([nil] + rejections.groups.map(\.reason)).map(status)
        var results = [Int](repeating: 0, count: items.actions.count)
        for (index, group) in rejections.groups.enumerated() {
            for item in group.items { results[item] = index + 1 }
        }
        for (item, leader) in items.leaders { results[item] = results[leader] }
        var list = [UInt8(ascii: "[")]
        var isListed = [Bool](repeating: false, count: statuses.count)
        for (item, result) in results.enumerated() {
            let isFull = isBrief && list.count >= briefBytesMax
            if isFull && isListed[result] { continue }
            isListed[result] = true
            if item > 0 { list.append(UInt8(ascii: ",")) }
            list.append(UInt8(ascii: "{"))
            JSONText.append(string: items.actions[item].rawValue, to: &list)
            list.append(UInt8(ascii: ":"))
            if isBrief {
                list += statuses[result]
            } else {
                append(item, of: items, status: statuses[result], firstIdentifier: firstIdentifier, to: &list)
            }
            list.append(UInt8(ascii: "}"))
        }
        list.append(UInt8(ascii: "]"))
        var object = JSONObject()
        object.int("took", milliseconds)
        object.bool("errors", !rejections.groups.isEmpty)
        object.raw("items", list)
        return object.closed
    }

    /// The response of `/INDEX/_doc`: the result of its one item.
    public static func document(_ items: PushItems, rejections: PushRejections, identifier: Int64) -> (status: Int, body: [UInt8]) {
        let reason = rejections.groups.first?.reason
        var body: [UInt8] = []
        append(0, of: items, status: status(rejectedFor: reason), firstIdentifier: identifier, to: &body)
        return (reason?.status ?? created, body)
    }

    /// The error of a whole request.
    public static func error(_ error: APIError) -> [UInt8] {
        var object = JSONObject()
        object.object("error") { cause in
            cause.string("type", error.status == 429 ? retryType : RejectionReason(status: error.status).rawValue)
            cause.string("reason", error.message)
        }
        object.int("status", error.status)
        return object.closed
    }

    /// - Parameter status: an object whose members complete the result.
    private static func append(_ item: Int, of items: PushItems, status: [UInt8], firstIdentifier: Int64, to out: inout [UInt8]) {
        let target = items.targets[item]
        out += #"{"_index":"#.utf8
        items.names[target.index].withUnsafeBytes { JSONText.append(string: $0, to: &out) }
        out += #","_id":"#.utf8
        if target.identifier.isEmpty {
            out.append(UInt8(ascii: "\""))
            NumberText.append(firstIdentifier.saturatingAdd(Int64(item)), to: &out)
            out.append(UInt8(ascii: "\""))
        } else {
            items.names[target.identifier].withUnsafeBytes { JSONText.append(string: $0, to: &out) }
        }
        out.append(UInt8(ascii: ","))
        out += status.dropFirst()
    }

    private static func status(rejectedFor reason: RejectionReason?) -> [UInt8] {
        var result = JSONObject()
        result.int("status", reason?.status ?? created)
        if let reason {
            result.object("error") { cause in
                cause.string("type", reason.status == 429 ? retryType : reason.rawValue)
                cause.string("reason", reason.explanation)
            }
        } else {
            result.string("result", "created")
        }
        return result.closed
    }
}
