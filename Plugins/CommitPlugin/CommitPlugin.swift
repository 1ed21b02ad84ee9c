import Foundation
import PackagePlugin

/// Generates `builtCommit()` whenever the commit or a source file changes.
///
/// SwiftPM caches the results of a manifest and of a prebuild command across commits, so neither can do this.
@main
struct CommitPlugin: BuildToolPlugin {
    func createBuildCommands(context: PluginContext, target: any Target) throws -> [Command] {
        let (root, output) = (context.package.directoryURL, context.pluginWorkDirectoryURL.appending(path: "Commit.swift"))
        let script = root.appending(path: "scripts/generate/commit")
        let sources = context.package.sourceModules.filter { $0.kind != .test }.flatMap { $0.sourceFiles.map(\.url) }
        return [
            .buildCommand(
                displayName: "Recording the commit", executable: URL(filePath: "/bin/sh"),
                arguments: [script.path, root.path, output.path],
                environment: ProcessInfo.processInfo.environment.filter { $0.key == "SIGYN_COMMIT" },
                inputFiles: try [script] + gitFiles(of: root) + sources, outputFiles: [output])
        ]
    }

    /// Returns the files that a commit, checkout or reset changes.
    private func gitFiles(of root: URL) throws -> [URL] {
        var directory = root.appending(path: ".git")
        var isDirectory: ObjCBool = false
        guard FileManager.default.fileExists(atPath: directory.path, isDirectory: &isDirectory) else { return [] }
        if !isDirectory.boolValue {
            // In a worktree or submodule, the file names the directory.
            let path = try String(contentsOf: directory, encoding: .utf8).trimmingPrefix("gitdir: ").trimmingCharacters(in: .newlines)
            directory = path.hasPrefix("/") ? URL(filePath: path) : root.appending(path: path)
        }
        return ["HEAD", "logs/HEAD", "index"].map { directory.appending(path: $0) }.filter {
            FileManager.default.fileExists(atPath: $0.path)
        }
    }
}
