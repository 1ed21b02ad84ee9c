import Foundation

/// A file of dashboards/, as far as a test needs it.
struct DashboardFile: Decodable {
    struct DataSource: Decodable { var type: String }

    struct Target: Decodable {
        var refId: String
        var datasource: DataSource
        var expr: String?
        var queryType: String?
        var legendFormat: String?
    }

    struct FieldConfig: Decodable {
        struct Defaults: Decodable { var unit: String? }
        var defaults: Defaults
    }

    struct Panel: Decodable {
        var title: String
        var type: String
        var description: String?
        var targets: [Target]?
        var fieldConfig: FieldConfig?
    }

    struct Variable: Decodable {
        struct Current: Decodable { var value: String }

        /// What a data source of type Loki is asked for: the values of a label, below a selector or of all streams.
        struct LabelQuery: Decodable {
            var label: String
            var stream: String
        }

        var name: String
        var type: String
        var allValue: String?
        var current: Current?
        var labelQuery: LabelQuery?

        private enum Key: CodingKey { case name, type, allValue, current, query }

        init(from decoder: any Decoder) throws {
            let container = try decoder.container(keyedBy: Key.self)
            name = try container.decode(String.self, forKey: .name)
            type = try container.decode(String.self, forKey: .type)
            allValue = try container.decodeIfPresent(String.self, forKey: .allValue)
            current = try container.decodeIfPresent(Current.self, forKey: .current)
            // Other variables have a text there, or other members.
            labelQuery = try? container.decode(LabelQuery.self, forKey: .query)
        }
    }

    struct Templating: Decodable { var list: [Variable] }

    var title: String
    var uid: String
    var templating: Templating
    var panels: [Panel]

    /// Every dashboard of the checkout, by name of file.
    static func all(in folder: String) throws -> [(name: String, file: DashboardFile)] {
        try FileManager.default.contentsOfDirectory(atPath: folder).filter { $0.hasSuffix(".json") }.sorted().map { name in
            (name, try JSONDecoder().decode(DashboardFile.self, from: Data(contentsOf: URL(fileURLWithPath: "\(folder)/\(name)"))))
        }
    }
}
