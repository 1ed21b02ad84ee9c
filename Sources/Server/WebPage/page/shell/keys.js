// Everything by the keyboard. Letters count only while the lines have the focus.
import {byId, copy, later} from "../common/dom.js";
import {moved} from "../common/state.js";

export function listenToKeys({app, results, find, hold}) {
    const {list} = results, {go} = app;
    const press = (id) => () => byId(id).click();
    const act = (name) => () => { if (list.current >= 0) { list.toggle(list.current, true); results.acts[name](results.entry, list.rowOf(list.current)); } };
    const page = () => Math.max(1, Math.floor(byId("scroller").clientHeight / list.base) - 1);
    const keys = {
        j: () => list.select(list.current + 1), k: () => list.select(list.current - 1), g: () => list.select(0), G: () => list.select(list.count - 1),
        ArrowDown: () => list.select(list.current + 1), ArrowUp: () => list.select(list.current - 1), Home: () => list.select(0), End: () => list.select(list.count - 1),
        PageDown: () => list.select(list.current + page()), PageUp: () => list.select(list.current - page()),
        ArrowRight: () => list.toggle(list.current, true), ArrowLeft: () => list.toggle(list.current, false), Enter: () => list.toggle(list.current), " ": () => list.toggle(list.current),
        e: () => results.nextError(1), E: () => results.nextError(-1), w: () => results.nextWarning(1), W: () => results.nextWarning(-1),
        x: act("around"), c: () => results.entry && copy(results.entry.text, "Line copied"), l: () => results.entry && results.acts.link(results.entry),
        z: press("wrap"), f: () => find.open(), n: () => find.next(1), N: () => find.next(-1), p: hold, v: press("live"), t: press("time"),
        "[": () => go(moved("earlier")), "]": () => go(moved("later")), "-": () => go(moved("wider")),
    };
    document.addEventListener("keydown", (event) => {
        const isTyping = event.target.closest("input, textarea, select, [popover], dialog");
        if (event.key === "Escape" && !event.defaultPrevented && !isTyping?.matches("[popover], dialog")) {
            if (app.isRunning) app.stop(); else list.closeAll();
            return;
        }
        // The browser's own search sees only the rows that are drawn.
        if (event.key === "f" && (event.ctrlKey || event.metaKey) && !event.shiftKey && event.target === byId("lines")) { event.preventDefault(); return find.open(); }
        if (event.altKey || event.metaKey || event.ctrlKey || isTyping) return;
        if (event.key === "/") { event.preventDefault(); return byId("query").focus(); }
        if (event.key === "?") { event.preventDefault(); return later(() => import("./menu.js")).then((menu) => menu?.openKeys()); }
        if (event.target !== byId("lines") || !keys[event.key]) return;
        event.preventDefault();
        keys[event.key]();
    });
}
