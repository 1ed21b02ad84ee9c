import LogModel
import LogParsing

/// The labels that a source would give to the lines of a file that `logship once` or `logship test` reads in its place.
package struct BackfillLabels {
    package var labels: Fields
    /// The labels that only the running source knows.
    package var unknown: [String]
    /// Why the running source might label, mask or drop these lines differently, with a remedy.
    package var problem: String?
    /// Whether `filename` is a guess, because the input is none of the source's files.
    var isFilenameAssumed = false

    package init(_ labels: Fields, unknown: [String] = [], problem: String? = nil) {
        self.labels = labels
        self.unknown = unknown
        self.problem = problem
    }

    /// For a source that learns the labels from its input, such as the journal.
    package init(_ labels: Fields, builtin: [String], relabeling: RelabelConfigs) {
        let names = (relabeling.hasBuiltinLabels ? builtin : []) + relabeling.rules.map(\.targetLabel)
        self.init(labels, unknown: names.filter { !$0.isEmpty })
    }
}

/// Finds the labels for a path, which is nil for a pipe.
package typealias BackfillLabeler = (_ path: String?) -> BackfillLabels
