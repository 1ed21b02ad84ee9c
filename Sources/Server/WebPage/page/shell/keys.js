// Everything by the keyboard. Letters count only while the lines have the focus.
import {byId, copy, dialog, el} from "../common/dom.js";
import {moved} from "../common/state.js";

const table = [
    ["Anywhere", [["/", "query"], ["Enter", "run it"], ["Shift Enter", "new line in it"], ["Esc", "stop, close, or back to the lines"], ["?", "these shortcuts"]]],
    ["Lines", [["j k", "next and previous"], ["g G", "first and last"], ["→ ←", "open and close"], ["e E", "next and previous error"], ["w W", "next and previous warning"],
        ["x", "show context"], ["c", "copy the line"], ["l", "copy a link to it"], ["z", "wrap"], ["f", "find in the loaded lines"], ["n N", "next and previous match"]]],
    ["Time", [["[ ]", "earlier and later"], ["-", "zoom out"], ["t", "type a time"], ["v", "live"], ["p", "pause, resume"]]],
];

export function openKeys() {
    dialog("Keyboard shortcuts", [
        el("div", {class: "inside-keys"}, table.map(([title, keys]) => el("section", {}, el("h3", {}, title),
            el("dl", {}, keys.map(([key, meaning]) => el("div", {}, el("dt", {}, key.split(" ").map((one) => el("kbd", {}, one))), el("dd", {}, meaning))))))),
        el("p", {}, "Letter shortcuts work while the list of lines has focus."),
    ]);
}

/// - Parameter page: `{results, find, stop(), hold(), go(range)}`; `stop` says whether there was something to stop.
export function listenToKeys({results, find, stop, hold, go}) {
    const {list} = results;
    const press = (id) => () => byId(id).click();
    const act = (name) => () => { if (list.current >= 0) { list.toggle(list.current, true); results.acts[name](results.entry, list.rowOf(list.current)); } };
    const page = () => Math.max(1, Math.floor(byId("scroller").clientHeight / list.base) - 1);
    const keys = {
        j: () => list.select(list.current + 1), k: () => list.select(list.current - 1), g: () => list.select(0), G: () => list.select(list.count - 1),
        ArrowDown: () => list.select(list.current + 1), ArrowUp: () => list.select(list.current - 1), Home: () => list.select(0), End: () => list.select(list.count - 1),
        PageDown: () => list.select(list.current + page()), PageUp: () => list.select(list.current - page()),
        ArrowRight: () => list.toggle(list.current, true), ArrowLeft: () => list.toggle(list.current, false), Enter: () => list.toggle(list.current), " ": () => list.toggle(list.current),
        e: () => results.nextError(1), E: () => results.nextError(-1), w: () => results.nextWarning(1), W: () => results.nextWarning(-1),
        x: act("around"), c: () => results.entry && copy(results.entry.text, "Line copied"), l: () => results.entry && results.copyLink(results.entry),
        z: press("wrap"), f: () => find.open(), n: () => find.next(1), N: () => find.next(-1), p: hold, v: press("live"), t: press("time"),
        "[": () => go(moved("earlier")), "]": () => go(moved("later")), "-": () => go(moved("wider")),
    };
    document.addEventListener("keydown", (event) => {
        const isTyping = event.target.closest("input, textarea, select, [popover], dialog");
        if (event.key === "Escape" && !event.defaultPrevented && !isTyping?.matches("[popover], dialog")) {
            if (!stop()) list.closeAll();
            return;
        }
        // The browser's own search sees only the rows that are drawn.
        if (event.key === "f" && (event.ctrlKey || event.metaKey) && !event.shiftKey && event.target === byId("lines")) { event.preventDefault(); return find.open(); }
        if (event.altKey || event.metaKey || event.ctrlKey || isTyping) return;
        if (event.key === "/") { event.preventDefault(); return byId("query").focus(); }
        if (event.key === "?") { event.preventDefault(); return openKeys(); }
        if (event.target !== byId("lines") || !keys[event.key]) return;
        event.preventDefault();
        keys[event.key]();
    });
}
