// The other lines of an occurrence's request, or else those of the same moment.
import { el } from "../common/dom.js";
import { linkTo, scope } from "../common/state.js";
import { appendLine, plural, quoted, shortened } from "../common/text.js";
import { second } from "../common/time.js";
import { makeRow } from "../lines/line.js";
import { requestLines } from "../lines/related.js";
import { traceView } from "../lines/trace.js";
import { everything } from "../logql/query.js";
import { cursorOf, read } from "../logql/search.js";
import { problem } from "./parts.js";

/**
 * @typedef {import("../logql/search.js").Entry} Entry
 * @typedef {{title: string, note: string, entries: Entry[], href: string}} Related
 */

const nearbySeconds = 5n;
/** On each side of the occurrence. */
const nearbyLinesMax = 5;
const requestLinesMax = 50;
const rawLengthMax = 100_000;

/** @param {string} text */
export function rawView(text) {
    const box = el("pre", { class: "raw" });
    appendLine(box, shortened(text, rawLengthMax), true);
    return box;
}

/** @type {(entry: Entry, reason: string, signal: AbortSignal) => Promise<Related>} */
async function nearby(entry, reason, signal) {
    const from = BigInt(entry.time) - nearbySeconds * second;
    const to = BigInt(entry.time) + nearbySeconds * second;
    const query = everything(Object.keys(entry.labels));
    const request = { query, from, to, cursor: cursorOf(entry), limit: nearbyLinesMax };
    const [before, after] = await Promise.all(
        [false, true].map((forward) => read({ ...request, forward }, signal)),
    );
    const finding =
        before.length + after.length
            ? "These are its neighbors in all services, and may belong to other requests."
            : `Nothing else was logged within ${nearbySeconds} seconds.`;
    return {
        title: "Lines at the same time",
        note: `${reason} ${finding}`,
        entries: [...before.reverse(), entry, ...after],
        href: linkTo("search", { from, to, order: "oldest", at: cursorOf(entry) }),
    };
}

/** @type {(entry: Entry, signal: AbortSignal) => Promise<Related>} */
async function related(entry, signal) {
    const { ids, entries, isPartial, href } = await requestLines(entry, signal);
    if (!ids.length) return nearby(entry, "This line has no request or trace ID.", signal);
    if (entries.length < 2) return nearby(entry, `No other line has ${ids.join(" or ")}.`, signal);
    const index = entries.findIndex((other) => cursorOf(other) === cursorOf(entry));
    const shown = entries.slice(Math.max(0, index - requestLinesMax), index + requestLinesMax);
    const services = new Set(shown.map(({ labels }) => labels.service_name));
    const amount = `${plural(shown.length, "line")} of ${plural(services.size, "service")}`;
    const rest = isPartial || shown.length < entries.length ? " There may be more." : "";
    const note = `${amount} with ${ids.join(" or ")}.${rest}`;
    return { title: "Lines of this request", note, entries: shown, href };
}

/** @type {(entry: Entry, isOccurrence: boolean) => HTMLElement} */
export function lineRow(entry, isOccurrence) {
    const row = makeRow(entry, { zone: scope.zone, columns: ["service_name"] });
    for (const cell of row.children) cell.removeAttribute("role");
    const summary = el("summary", { class: row.className }, ...row.children);
    const box = el("details", { "aria-current": isOccurrence || null }, summary);
    const fill = () => box.append(traceView(entry) ?? rawView(entry.text));
    box.addEventListener("toggle", fill, { once: true });
    return box;
}

/** @type {(entry: Entry, signal: AbortSignal) => HTMLElement} fills itself */
export function requestSection(entry, signal) {
    const section = el("section", { class: "related" });
    const heading = el("h3", {}, "Lines of this request");
    async function load() {
        section.replaceChildren(heading, el("p", {}, "Loading…"));
        try {
            const { title, note, entries, href } = await related(entry, signal);
            const lines = entries.map((other) =>
                lineRow(other, cursorOf(other) === cursorOf(entry)),
            );
            const link = el("a", { href }, "Open in Search");
            section.replaceChildren(
                el("div", { class: "caption" }, el("h3", {}, title), link),
                quoted("p", {}, note),
                lines.length > 1 ? el("div", { class: "lines" }, lines) : "",
            );
        } catch (error) {
            if (signal.aborted) return;
            const { message } = /** @type {Error} */ (error);
            section.replaceChildren(heading, problem(`Cannot read them: ${message}`, load));
        }
    }
    load();
    return section;
}
