import LogModel

/// Go's fmt: `%v`, Sprint, Sprintln and Sprintf over template values.
enum GoFormat {
    /// The cost of formatting one time.
    static let timeSteps = 8

    /// `%v`.
    static func plain(_ value: TemplateValue, _ context: inout TemplateContext) throws(TemplateFunction.Failure) -> [UInt8] {
        var out = context.buffers.takeText()
        try append(value, &out, &context)
        return context.buffers.keep(out)
    }

    private static func append(
        _ value: TemplateValue, _ out: inout [UInt8], _ context: inout TemplateContext
    ) throws(TemplateFunction.Failure) {
        try context.spend(bytes: 0, after: out.count)
        switch value {
        case .null: out += "<nil>".utf8
        case .bool(let value): out += (value ? "true" : "false").utf8
        case .integer(let value, let type):
            if let name = type.name(of: value) { out += name.utf8 } else { GoNumber.append(value, to: &out) }
        case .float(let value): GoNumber.appendGeneral(value, to: &out)
        case .text(let bytes):
            try context.spend(bytes: bytes.count, after: out.count)
            out += bytes
        case .time(let time):
            try context.spend(timeSteps)
            GoTimeFormat.append(time, GoLayout.ofDescription, to: &out)
        case .location(let location): out += location.name.utf8
        case .list(let values):
            out.append(UInt8(ascii: "["))
            for (index, element) in values.enumerated() {
                if index > 0 { out.append(0x20) }
                try append(element, &out, &context)
            }
            out.append(UInt8(ascii: "]"))
        case .map, .labels, .labelSet:
            out += "map[".utf8
            for (index, member) in (try context.members(of: value) ?? []).enumerated() {
                if index > 0 { out.append(0x20) }
                try append(.text(member.name), &out, &context)
                out.append(UInt8(ascii: ":"))
                try append(member.value, &out, &context)
            }
            out.append(UInt8(ascii: "]"))
        case .record(_, let fields):
            out.append(UInt8(ascii: "{"))
            for (index, field) in fields.enumerated() {
                if index > 0 { out.append(0x20) }
                try append(field.value, &out, &context)
            }
            out.append(UInt8(ascii: "}"))
        }
    }

    /// fmt.Sprint: a space between two operands of which neither is a text.
    static func sprint(_ values: [TemplateValue], _ context: inout TemplateContext) throws(TemplateFunction.Failure) -> [UInt8] {
        var out = context.buffers.takeText()
        for (index, value) in values.enumerated() {
            if index > 0, !isText(value), !isText(values[index - 1]) { out.append(0x20) }
            try append(value, &out, &context)
        }
        return context.buffers.keep(out)
    }

    private static func isText(_ value: TemplateValue) -> Bool {
        if case .text = value { return true }
        return false
    }

    static func sprintln(_ values: [TemplateValue], _ context: inout TemplateContext) throws(TemplateFunction.Failure) -> [UInt8] {
        var out: [UInt8] = []
        for (index, value) in values.enumerated() {
            if index > 0 { out.append(0x20) }
            try append(value, &out, &context)
        }
        return out + [0x0A]
    }
}
