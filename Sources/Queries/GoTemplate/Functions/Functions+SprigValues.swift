import LogModel

extension TemplateFunction {
    /// Sprig's defaults, conversions and time functions that LogQL lacks.
    static let sprigValues: [String: TemplateFunction] = [
        "empty": TemplateFunction([.any]) { values, _ throws(Failure) in .bool(!values[0].isTrue) },
        "coalesce": TemplateFunction([], rest: .any) { values, _ throws(Failure) in values.first(where: \.isTrue) ?? .null },
        "all": TemplateFunction([], rest: .any) { values, _ throws(Failure) in .bool(values.allSatisfy(\.isTrue)) },
        "any": TemplateFunction([], rest: .any) { values, _ throws(Failure) in .bool(values.contains(where: \.isTrue)) },
        "ternary": TemplateFunction([.any, .any, .bool]) { values, _ throws(Failure) in values[values[2].isTrue ? 0 : 1] },
        "fail": TemplateFunction([.string]) { values, _ throws(Failure) in throw Failure(string(values[0])) },
        "typeOf": TemplateFunction([.any]) { values, _ throws(Failure) in .string(values[0].typeName) },
        "toJson": TemplateFunction([.any]) { values, context throws(Failure) in
            .text(try JSONDocument.text(of: values[0], escapesHTML: true, &context))
        },
        "toRawJson": TemplateFunction([.any]) { values, context throws(Failure) in
            .text(try JSONDocument.text(of: values[0], escapesHTML: false, &context))
        },
        "atoi": TemplateFunction([.string]) { values, context throws(Failure) in
            try context.spend(parsing: values)
            return .integer(GoNumber.int(bytes(values[0]), base: 10) ?? 0, .int)
        },
        "int64": TemplateFunction([.any]) { values, context throws(Failure) in
            try context.spend(parsing: values)
            return .integer(integer(values[0]), .int64)
        },
        "add1": TemplateFunction([.any]) { values, context throws(Failure) in
            try context.spend(parsing: values)
            return .integer(integer(values[0]) &+ 1, .int64)
        },
        "dateInZone": TemplateFunction([.string, .any, .string]) { values, context throws(Failure) in
            try formatted(date(values[1]).shown(in: try GoZoneCache.zone(bytes(values[2]), &context)), bytes(values[0]), &context)
        },
        "dateModify": TemplateFunction([.string, .time]) { values, context throws(Failure) in
            try context.spend(parsing: values)
            return .time(date(values[1]).adding(DurationText.parseGo(string(values[0])) ?? 0))
        },
    ]
}
