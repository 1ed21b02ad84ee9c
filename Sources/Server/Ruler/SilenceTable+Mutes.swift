import LogEngine
import LogModel
import LokiAPI
import Rules

extension SilenceTable {
    /// Returns a test for whether the caller's silences mute a group of errors.
    public func muteTest(in view: RuleView) -> @Sendable (ErrorKey) -> Bool {
        let mutes = mutes(of: view.tenant).filter { view.shows($0.silence) }
        return { key in mutes.contains { $0.covers(key) } }
    }

    /// Mutes all of the groups or none. Blocks until that is durable.
    public func mute(_ keys: [ErrorKey], by author: String, in view: RuleView) throws(APIError) {
        let existing = Dictionary(grouping: mutes(of: view.tenant), by: \.silence.matching.matchers)
        var changed: [Silence] = []
        do throws(RegexError) {
            for key in Set(keys) {
                let silence = try ErrorMute.silence(
                    of: key, id: Self.newID(), by: author, at: clock.now())
                let isMuted = existing[silence.matching.matchers]?.contains { $0.covers(key) }
                if isMuted != true { changed.append(silence.limited(to: view.grant)) }
            }
        } catch { throw APIError(400, "cannot mute an error: \(error)\n") }
        try checkRoom(for: changed.count, tenant: view.tenant)
        try put(changed, tenant: view.tenant)
    }

    /// Expires the groups' own silences, and exempts them from wider ones. Blocks until that is
    /// durable.
    public func unmute(_ keys: [ErrorKey], in view: RuleView) throws(APIError) {
        let now = clock.now()
        var mutes = Dictionary(mutes(of: view.tenant).map { ($0.silence.id, $0) }) { $1 }
        var changed: [String: Silence] = [:]
        do throws(RegexError) {
            for key in keys {
                var concerned = mutes.filter { $1.covers(key) || $1.isWithin(key) }
                if !concerned.values.contains(where: { $0.covers(key) }) {
                    concerned.merge(mutes.filter { $1.mayCover(family: key) }) { $1 }
                }
                for (id, mute) in concerned {
                    let silence =
                        mute.isWithin(key) ? mute.silence.expired(at: now) : try mute.exempting(key)
                    changed[id] = silence
                    mutes[id] = ErrorMute(silence, at: now)
                }
            }
        } catch { throw APIError(400, "cannot unmute an error: \(error)\n") }
        guard changed.values.allSatisfy(view.shows) else {
            throw APIError(403, "cannot unmute an error: its silence covers other services too\n")
        }
        let active = changed.values.filter { $0.state(at: now) == .active }
        if let full = active.first(where: { $0.stored.utf8.count > Self.bytesMax }) {
            throw APIError(400, "the silence \(full.id) has too many exceptions: expire it\n")
        }
        try put(Array(changed.values), tenant: view.tenant)
    }

    private func mutes(of tenant: String) -> [ErrorMute] {
        all(of: tenant).compactMap { ErrorMute($0, at: clock.now()) }
    }
}
