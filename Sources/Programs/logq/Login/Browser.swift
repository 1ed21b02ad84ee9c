import Foundation

enum Browser {
    /// Opens a URL with `$BROWSER`, or on a desktop with xdg-open. The caller has printed it, so a failure is not reported.
    static func open(_ url: String) {
        // The server has supplied the URL, and other schemes start other programs.
        guard url.hasPrefix("https://") || url.hasPrefix("http://") else { return }
        let hasDesktop = Environment.value("DISPLAY") != nil || Environment.value("WAYLAND_DISPLAY") != nil
        guard let program = Environment.value("BROWSER") ?? (hasDesktop ? "xdg-open" : nil) else { return }
        _ = try? Process.run(URL(filePath: "/usr/bin/env"), arguments: [program, url])
    }
}
