import LogModel

/// The result of reading the labels of a pushed stream.
enum StreamLabels {
    case valid(Labels)
    /// Some names were invalid or repeated.
    case corrected(Labels)
    /// The stream is rejected with this message, and the rest of its push is stored.
    case refused(String)

    /// Reads the text form, `{app="shop"}`.
    ///
    /// - Throws: 400 for invalid text, unless `repairs` is set.
    init(text: UnsafeRawBufferPointer, repairs: Bool) throws(APIError) {
        let pairs: [Label]
        do { pairs = try LabelText.parse(text) } catch {
            guard repairs, error.status == 400 else { throw error }
            do throws(APIError) {
                self = .corrected(
                    LabelNameRepair.corrected(try LabelText.parse(text, allowsAnyName: true)))
            } catch let second {
                guard second.status == 400 else { throw second }
                // A guess could lose a label on which access or a mask depends.
                self = .refused(error.message)
            }
            return
        }
        if let reason = PushedLabels.duplicate(pairs, in: String(decoding: text, as: UTF8.self)) {
            self = repairs ? .corrected(LabelNameRepair.corrected(pairs)) : .refused(reason)
        } else {
            self = .valid(PushedLabels.make(pairs))
        }
    }
}
