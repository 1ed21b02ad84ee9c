import LogModel

extension ByteTexts {
    init(_ texts: some Sequence<String>) {
        self.init()
        for text in texts { append(text.utf8) }
    }
}
