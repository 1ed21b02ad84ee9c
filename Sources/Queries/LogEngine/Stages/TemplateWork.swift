import GoTemplate

/// The working memory of one worker's templates.
struct TemplateWork {
    var buffers = TemplateBuffers()
    var output: [UInt8] = []
    /// Since the budget was last checked.
    var steps = 0
}
