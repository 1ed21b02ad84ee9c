import LogModel

/// Refines ``StackFrame/origin``, which cannot change because released fingerprints depend on it.
extension LocatedFrame {
    private static let libraryPrefixes: [StaticString] = [
        "org.h2.", "org.jooq.", "org.mybatis.", "org.mariadb.", "org.sqlite.", "org.flywaydb.",
        "org.thymeleaf.", "org.attoparser.", "org.json.",
        "org.yaml.", "org.redisson.", "org.xnio.", "oracle.", "liquibase.", "freemarker.", "redis.",
        "okio.", "retrofit2.", "io.lettuce.",
        "io.jsonwebtoken.", "com.alibaba.", "com.baomidou.", "com.microsoft.", "com.netflix.",
        "com.amazonaws.", "software.amazon.",
        "Newtonsoft.", "Dapper.", "AutoMapper.", "Autofac.", "MySql", "MongoDB.", "RabbitMQ.",
        "FluentValidation.", "Amazon.", "Azure.",
    ]
    private static let libraryDirectories: [StaticString] = [
        "\\Lib\\", "\\lib\\", "/var/runtime/", "/opt/python/", ".pyx",
    ]
    private static let goLibraryDirectories: [StaticString] = [
        "@v", "/vendor/", "/local/go/src/", "/lib/go", "/libexec/src/", "/Go/src/", "/src/runtime/",
    ]
    private static let passingCalls: [StaticString] = [
        "get_response(request", "call_next(", "self.app(", "execute_from_command_line(",
    ]
    /// What a middleware calls to hand the request on.
    private static let chainFunctions = Vocabulary("dofilter servehttp proceed")
    private static let logFunctions = Vocabulary(
        "error errorf errorw fatal fatalf panicf warn warnf")

    static func owner(of frame: StackFrame, in line: LineText) -> Owner {
        switch frame.origin {
        case .runtime: return .runtime
        case .library: return .library
        case .application: break
        }
        let path = frame.path
        switch frame.language {
        case .java: return javaOwner(of: frame, in: line)
        case .go:
            if goLibraryDirectories.contains(where: line.includes) { return .library }
            let isLogger =
                frame.function.includes("log")
                && logFunctions.contains(frame.function.afterLast { $0 == UInt8(ascii: ".") })
            return isLogger ? .passage : .presumed
        // Node's native frames look like Rust's, and end with their program: `[node]`.
        case .rust: return frame.function.ends("]") ? .runtime : rustOwner(path: path)
        case .node:
            return path.includes("prisma") && path.includes("runtime") ? .library : .presumed
        case .python:
            if path.begins("<") { return .runtime }
            if frame.isPythonStandardLibrary || libraryDirectories.contains(where: path.includes) {
                return .library
            }
            return path.ends("manage.py") || path.includes("/bin/") && !path.ends(".py")
                ? .passage : .presumed
        case .ruby:
            // Rails abbreviates a gem's directory: `rack (3.0.8) lib/rack.rb:7`.
            if line[..<path.startIndex].ends(") ") { return .library }
            return path.includes("bin/") && !path.includes(".rb") ? .passage : .presumed
        case .php:
            if path.isEmpty || path.begins("phar:") || path.includes("/var/cache/")
                || StackFrame.isCompiledTemplate(path)
            {
                return .library
            }
            let callsFramework =
                frame.function.contains(UInt8(ascii: "\\")) || frame.function.begins("require")
            return callsFramework && frame.isIncidental && !frame.isErrorHandler
                ? .passage : .presumed
        }
    }

    static func rustOwner(path: LineText) -> Owner {
        path.includes("/rustc/") || path.includes("cargo/") || path.begins("library/")
            ? .library : .presumed
    }

    private static func javaOwner(of frame: StackFrame, in line: LineText) -> Owner {
        if line.includes("(<generated>)") || frame.function.includes("$Proxy") { return .runtime }
        if frame.isCallingFramework || frame.function.begins(anyOf: libraryPrefixes) {
            return .library
        }
        if frame.evidentOrigin == .application { return .application }
        // Logback names the archive, which for a library has a released version.
        guard let (archive, _) = frame.location?.cut(at: ".jar") else { return .presumed }
        return archive.contains(UInt8(ascii: ".")) && !archive.includes("SNAPSHOT")
            ? .library : .presumed
    }

    /// Whether it only hands the request on to the frame that it has called.
    func passesOn(to called: LocatedFrame, in trace: UnsafeRawBufferPointer) -> Bool {
        if language == .python { return Self.passingCalls.contains(where: trace[source].includes) }
        guard called.owner < .presumed else { return false }
        let name = trace[function]
        let callee = trace[called.function]
        if language == .ruby {
            return name.ends("call") && callee.ends("call") && trace[path].includes("middleware")
        }
        if name.includes("Middleware.Invoke") {
            return called.owner == .passage || callee.begins("Microsoft.AspNetCore.")
        }
        if callee.equals("next") || callee.ends("Context).Next") || callee.ends("Ctx).Next") {
            return true
        }
        return Self.chainFunctions.contains(callee.afterLast { $0 == UInt8(ascii: ".") })
    }
}
