import LogModel
import LokiAPI

extension FuzzTarget {
    /// The body of `_bulk`. Every item is an entry or is rejected, also after the limits, and the response has a status for each.
    static let bulk = FuzzTarget(name: "bulk") { input in
        do throws(APIError) {
            let request = try LineRequest(query: "", contentEncoding: nil, limits: PushLimits(), options: .init(), now: PushOracle.now)
            var push = try input.withBytes { (body) throws(APIError) in try BulkRequest.decode(request, body: body, index: "logs") }
            if let objection = PushOracle.objection(push) { return objection }
            let verdict = PushValidator(PushLimits()).validate(&push, now: PushOracle.now)
            guard let items = push.items else { return "no items" }
            let response = BulkResponse.items(items, rejections: push.rejections, milliseconds: 0)
            guard let results = (try? JSONValue(parsing: response))?["items"]?.array else { return "the response is invalid" }
            let created = results.count { $0.object?.first?.value["status"]?.integer == 201 }
            if results.count != items.actions.count { return "\(results.count) results for \(items.actions.count) items" }
            return created == verdict.lines ? nil : "\(created) items are acknowledged, and \(verdict.lines) entries stored"
        } catch { return [400, 413].contains(error.status) ? nil : "\(error.status) \(error)" }
    }

    /// A URL's query, then a body of lines. Each line that is not blank is stored as it is.
    static let lines = FuzzTarget(name: "lines") { input in
        let (query, body) = firstLine(input)
        do throws(APIError) {
            let request = try LineRequest(
                query: String(decoding: query, as: UTF8.self), contentEncoding: nil, limits: PushLimits(), options: .init(),
                now: PushOracle.now)
            let push = try body.withBytes { (body) throws(APIError) in try request.decodeLines(body: body, contentType: nil) }
            if let objection = PushOracle.objection(push) { return objection }
            let text = body.dropFirst(body.starts(with: [0xEF, 0xBB, 0xBF]) ? 3 : 0)
            let sent = text.split(separator: 0x0A).filter { !$0.allSatisfy(Bytes.isSpace) }.map { $0.dropLast($0.last == 0x0D ? 1 : 0) }
            let columns = push.entries.columns
            let stored = (0..<columns.count).map { columns.lines[columns.lineRange($0)] }
            let isBefore = { (a: ArraySlice<UInt8>, b: ArraySlice<UInt8>) in a.lexicographicallyPrecedes(b) }
            return sent.sorted(by: isBefore) == stored.sorted(by: isBefore) ? nil : "\(sent) was read as \(stored)"
        } catch { return [400, 413].contains(error.status) ? nil : "\(error.status) \(error)" }
    }
}
