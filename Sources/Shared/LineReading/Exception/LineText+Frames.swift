extension LineText {
    /// Python's frames quote source code, whose keyword arguments look like fields.
    public var beforePythonFrames: LineText {
        cut(at: "  File \"")?.before ?? self
    }
}
