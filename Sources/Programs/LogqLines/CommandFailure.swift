/// Why a command failed: the sentence its user reads. Exit status 2.
package struct CommandFailure: Error, CustomStringConvertible {
    package var sentence: String
    package var description: String { sentence }

    package init(sentence: String) { self.sentence = sentence }
}
