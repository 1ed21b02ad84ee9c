// `swift build --product` builds one program. This empty module depends on all three, so that `make build` compiles them in parallel.
