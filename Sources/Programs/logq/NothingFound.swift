/// The query was answered, with nothing.
struct NothingFound: Error {
    let status: Int32 = 1
}
