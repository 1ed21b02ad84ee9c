import LogModel

extension TemplateFunction {
    /// Sprig's functions on lists and dictionaries. Values are immutable, so those that change a dictionary in place are missing.
    static let sprigCollections: [String: TemplateFunction] = [
        "list": TemplateFunction([], rest: .any) { values, context throws(Failure) in try newList(values, &context) },
        "first": TemplateFunction([.any]) { values, _ throws(Failure) in try list(values[0]).first ?? .null },
        "last": TemplateFunction([.any]) { values, _ throws(Failure) in try list(values[0]).last ?? .null },
        "rest": onList { elements, _ in Array(elements.dropFirst()) },
        "initial": onList { elements, _ in elements.dropLast() },
        "reverse": onList { elements, _ in elements.reversed() },
        "compact": onList { elements, _ in elements.filter(\.isTrue) },
        "append": onList([.any]) { elements, arguments in elements + arguments },
        "prepend": onList([.any]) { elements, arguments in arguments + elements },
        "concat": TemplateFunction([], rest: .any) { values, context throws(Failure) in
            var all: [TemplateValue] = []
            for value in values { all += try elements(value, &context) }
            return try newList(all, &context)
        },
        "uniq": TemplateFunction([.any]) { values, context throws(Failure) in
            var (seen, kept) = (Set<[UInt8]>(), [TemplateValue]())
            for element in try list(values[0]) where seen.insert(try identity(element, &context)).inserted { kept.append(element) }
            return .list(TemplateList(kept))
        },
        "without": TemplateFunction([.any], rest: .any) { values, context throws(Failure) in
            var (unwanted, kept) = (Set<[UInt8]>(), [TemplateValue]())
            for value in values.dropFirst() { unwanted.insert(try identity(value, &context)) }
            for element in try list(values[0]) where !unwanted.contains(try identity(element, &context)) { kept.append(element) }
            return .list(TemplateList(kept))
        },
        "has": TemplateFunction([.any, .any]) { values, context throws(Failure) in
            if case .null = values[1] { return .bool(false) }
            let wanted = try identity(values[0], &context)
            for element in try list(values[1]) where try identity(element, &context) == wanted { return .bool(true) }
            return .bool(false)
        },
        "join": TemplateFunction([.string, .any]) { values, context throws(Failure) in
            try joined(try strings(values[1], &context), separator: bytes(values[0]), &context)
        },
        "toStrings": TemplateFunction([.any]) { values, context throws(Failure) in stringList(try strings(values[0], &context)) },
        "sortAlpha": TemplateFunction([.any]) { values, context throws(Failure) in
            stringList(try strings(values[0], &context).sorted { $0.lexicographicallyPrecedes($1) })
        },
        "until": TemplateFunction([.int]) { values, context throws(Failure) in
            let end = count(values[0])
            try context.spend(Int(clamping: end.magnitude))
            return .list(TemplateList(typeName: "[]int", count: abs(end)) { .int($0 * end.signum()) })
        },
        "dict": TemplateFunction([], rest: .any) { values, context throws(Failure) in
            try context.spend(nesting: values)
            var members: [[UInt8]: TemplateValue] = [:]
            for index in stride(from: 0, to: values.count, by: 2) {
                members[try GoFormat.plain(values[index], &context)] = index + 1 < values.count ? values[index + 1] : .text([])
            }
            return .map(unsorted: members)
        },
        "get": TemplateFunction([.any, .string]) { values, context throws(Failure) in
            TemplateValue.value(of: bytes(values[1]), in: try members(values[0], &context)) ?? .text([])
        },
        "hasKey": TemplateFunction([.any, .string]) { values, context throws(Failure) in
            .bool(TemplateValue.value(of: bytes(values[1]), in: try members(values[0], &context)) != nil)
        },
        "keys": TemplateFunction([], rest: .any) { values, context throws(Failure) in
            var names: [[UInt8]] = []
            for value in values {
                let members = try members(value, &context)
                try context.spend(members.count)
                names += members.map(\.name)
            }
            return stringList(names)
        },
        "values": TemplateFunction([.any]) { values, context throws(Failure) in
            try newList(try members(values[0], &context).map(\.value), &context)
        },
        "pick": selecting(named: true),
        "omit": selecting(named: false),
        "dig": TemplateFunction([.any, .any, .any], rest: .any) { values, context throws(Failure) in
            var value = values[values.count - 1]
            for key in values.dropLast(2) {
                guard case .text(let name) = key else { throw Failure(wrongType: key, expected: "string") }
                guard let next = TemplateValue.value(of: name, in: try members(value, &context)) else { return values[values.count - 2] }
                value = next
            }
            return value
        },
    ]

    private static func list(_ value: TemplateValue) throws(Failure) -> TemplateList {
        guard case .list(let list) = value else { throw Failure(wrongType: value, expected: TemplateList.anyTypeName) }
        return list
    }

    private static func elements(_ value: TemplateValue, _ context: inout TemplateContext) throws(Failure) -> [TemplateValue] {
        let list = try list(value)
        try context.spend(list.count)
        return Array(list)
    }

    private static func members(_ value: TemplateValue, _ context: inout TemplateContext) throws(Failure) -> [TemplateValue.Member] {
        guard let members = try context.members(of: value) else { throw Failure(wrongType: value, expected: "map[string]interface {}") }
        return members
    }

    private static func newList(_ values: [TemplateValue], _ context: inout TemplateContext) throws(Failure) -> TemplateValue {
        try context.spend(nesting: values)
        return .list(TemplateList(values))
    }

    /// Prints the elements of a list, or any other value by itself.
    private static func strings(_ value: TemplateValue, _ context: inout TemplateContext) throws(Failure) -> [[UInt8]] {
        if case .list(let list) = value { try printed(list, &context) } else { try printed([value], &context) }
    }

    /// Returns bytes that are equal for equal values of one type.
    private static func identity(_ value: TemplateValue, _ context: inout TemplateContext) throws(Failure) -> [UInt8] {
        try Array(value.typeName.utf8) + JSONDocument.text(of: value, escapesHTML: false, &context)
    }

    /// Returns a function from a list and further arguments to a new list.
    private static func onList(
        _ parameters: [Parameter] = [], _ change: @escaping @Sendable ([TemplateValue], [TemplateValue]) -> [TemplateValue]
    ) -> TemplateFunction {
        TemplateFunction([.any] + parameters) { values, context throws(Failure) in
            try newList(change(try elements(values[0], &context), Array(values.dropFirst())), &context)
        }
    }

    /// Returns a function that keeps the members of a dictionary that its other arguments name, or do not name.
    private static func selecting(named: Bool) -> TemplateFunction {
        TemplateFunction([.any], rest: .string) { values, context throws(Failure) in
            let (names, members) = (Set(values.dropFirst().map(bytes)), try members(values[0], &context))
            try context.spend(members.reduce(0) { $0 + 1 + $1.name.count / 256 })
            return .map(members.filter { names.contains($0.name) == named })
        }
    }
}
