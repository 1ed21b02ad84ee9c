/// Why a command failed: the sentence its user reads. Exit status 2.
package struct CommandFailure: Error {
    package var sentence: String

    package init(sentence: String) { self.sentence = sentence }
}
