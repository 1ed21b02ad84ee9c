// An open line: its actions, its stack trace, and its fields.
import { button, copy, el, svg } from "../common/dom.js";
import { linkTo, rangeState, states } from "../common/state.js";
import { lineMax, quoted } from "../common/text.js";
import { clock, lasting, nowNanoseconds, written, zoneName } from "../common/time.js";
import { termName } from "../logql/plain.js";
import { fieldName } from "../logql/query.js";
import { fieldsOf, fillLine, keyName, layersOf, nameIn, parsedText } from "./line.js";
import { isLevelKey, leaves, messageOf, numericLevel } from "./message.js";
import { traceView } from "./trace.js";

/**
 * @typedef {import("../logql/search.js").Entry} Entry
 * @typedef {import("./message.js").Value} Value
 * @typedef {import("./results.js").Results["acts"]} Actions
 * @typedef {{entry: Entry, act: Actions, source: string | string[]}} Origin
 *     `source` as an edit of a search takes it
 */

/** Longer values get the full width. */
const longValue = 160;
/** More characters are shown on request. */
const openMax = 100_000;
/** Larger or deeper objects and arrays are folded. */
const flatMembersMax = 12;
const flatDepthMax = 4;
const icons = { column: "M3 3.5h10v9H3zM8 3.5v9", copy: "M6 6h7v7H6zM3 10V3h7" };

/** @param {keyof typeof icons} name */
function icon(name) {
    const size = { viewBox: "0 0 16 16", width: 14, height: 14 };
    return svg(
        "svg",
        { ...size, class: "icon", "aria-hidden": "true" },
        svg("path", { d: icons[name] }),
    );
}

/** @type {(shown: string, name: string, value: {kind: string, text: string}, origin: Origin) => HTMLElement} */
function field(shown, name, value, { act, source }) {
    const { kind, text } = value;
    const level = isLevelKey(shown.replace(/^log_/, "")) && numericLevel(text);
    const short = text.length > longValue ? `${text.slice(0, longValue / 2)}…` : text || '""';
    const content = quoted("dd", { class: kind }, level ? `${text} (${level})` : short);
    /** @type {(sign: unknown, title: string, action: () => unknown) => HTMLElement} */
    const tool = (sign, title, action) => button(sign, action, { title, "aria-label": title });
    const filter = (/** @type {boolean} */ isNot) =>
        act.filter(name, parsedText(value), source, isNot);
    const columnTitle = act.hasColumn(name)
        ? `Remove the column ${shown}`
        : `Show ${shown} as a column`;
    const tools = [
        text.length <= lineMax && [
            tool("=", `Include this ${shown}`, () => filter(false)),
            tool("≠", `Exclude this ${shown}`, () => filter(true)),
        ],
        source !== "element" && tool(icon("column"), columnTitle, () => act.column(name)),
        tool(icon("copy"), `Copy ${shown}`, () => copy(text, "Value copied")),
    ];
    content.append(el("span", { class: "do" }, tools));
    const row = el("div", { class: "field" }, quoted("dt", { title: name }, shown), content);
    // A finger has no hover: it picks the field whose buttons it wants.
    row.addEventListener("click", () => row.classList.toggle("picked"));
    return row;
}

/** @type {(name: string, value: Value, members: () => HTMLElement[]) => HTMLElement} */
function folded(name, value, members) {
    const names = value.kind === "object" ? value.pairs.map(([name]) => name) : [];
    if (names.length > 4) names.splice(4, names.length, "…");
    const summary =
        value.kind === "array" ? `[ ${value.items.length} ]` : `{ ${names.join(", ")} }`;
    const box = el("details", {}, quoted("summary", {}, summary));
    box.addEventListener("toggle", () => box.append(el("dl", {}, members())), { once: true });
    return el("div", { class: "field" }, quoted("dt", {}, name), el("dd", {}, box));
}

/** @type {(pairs: [string, Value][], path: string[], origin: Origin) => HTMLElement[]} */
const tree = (pairs, path, origin) =>
    pairs.flatMap(([name, value]) => rowsOf(value, [...path, name], origin));

/** @type {(value: Value, path: string[], origin: Origin) => HTMLElement[]} */
function rowsOf(value, path, origin) {
    const shown = keyName(path.join("_"));
    const isArray = value.kind === "array";
    const isElement = origin.source === "element";
    if (!isArray && value.kind !== "object") {
        const name = isElement ? fieldName(path) : nameIn(origin.entry, fieldName(path));
        return [field(shown, name, value, origin)];
    }
    const members = () =>
        isArray
            ? value.items.flatMap((item) => rowsOf(item, path, { ...origin, source: "element" }))
            : tree(value.pairs, path, origin);
    const { length } = value.items ?? value.pairs;
    const isSmall = length > 0 && length <= flatMembersMax && path.length < flatDepthMax;
    return isSmall && !(isArray && isElement) ? members() : [folded(shown, value, members)];
}

/** @type {(entry: Entry, act: Actions) => HTMLElement} */
function fieldGroups(entry, act) {
    const { labels, metadata, parsed } = entry;
    const repeated = new Map([
        ["service", labels.service_name],
        ["level", metadata.detected_level],
    ]);
    /** @type {(pairs: string[][], source: string) => HTMLElement[]} */
    const flat = (pairs, source) =>
        pairs
            .filter(([name, text]) => repeated.get(name) !== text)
            .map(([name, text]) =>
                field(termName(name), name, { kind: "string", text }, { entry, act, source }),
            );
    /** @type {(title: string, rows: HTMLElement[]) => unknown} */
    const group = (title, rows) =>
        rows.length > 0 && el("section", {}, el("h2", {}, title), el("dl", {}, rows));
    const inLine = new Map(fieldsOf(entry));
    const added = Object.entries(parsed).filter(([name, value]) => inLine.get(name) !== value);
    return el(
        "div",
        { class: "groups" },
        layersOf(entry).map(({ title, pairs = [], sources }) =>
            group(title, tree(pairs, [], { entry, act, source: sources })),
        ),
        group("Parsed", flat(added, "parsed")),
        group("Metadata", flat(Object.entries(metadata), "metadata")),
        group("Labels", flat(Object.entries(labels), "label")),
    );
}

/** @type {(entry: Entry, fields: [string, Value][]) => string[][]} names and texts */
function longValues({ metadata }, fields) {
    const isLong = (/** @type {string} */ text) =>
        text.length > longValue || text.trimEnd().includes("\n");
    const inLine = fields.flatMap(([name, { kind, text, items }]) => {
        if (kind !== "array") return isLong(text) ? [[name, text]] : [];
        const lines = items.map(({ text }) => text).join("\n");
        const isText = items.every(({ kind }) => kind === "string");
        return isText && lines.length > longValue ? [[name, lines]] : [];
    });
    return [...inLine, ...Object.entries(metadata).filter(([, text]) => isLong(text))];
}

/** @param {string[]} value its name and text */
function block([name, text]) {
    const content = el("pre", {});
    fillLine(content, { text }, null, openMax, true);
    return el("section", { class: "block" }, quoted("h2", {}, name), content);
}

/** @type {(entry: Entry, zone: string) => HTMLElement} */
function exactTime(entry, zone) {
    const time = BigInt(entry.time);
    const age = nowNanoseconds() - time;
    const minute = written(time - (time % 60_000_000_000n), zone);
    const seconds = `${clock(time, "UTC", { digits: 0 }).slice(-2)}.${entry.time.slice(-9)}`;
    return el(
        "span",
        { class: "when" },
        `${minute}:${seconds} ${zoneName(zone)}`,
        age > 0n && `, ${lasting(age)} ago`,
    );
}

/** @type {(entry: Entry, row: HTMLElement, act: Actions) => unknown[]} */
function actions(entry, row, act) {
    const { ids, error: term } = entry.reading ?? {};
    const title = `All lines with ${ids?.map(({ value }) => value).join(" or ")}, in all services`;
    const range = !states.search.live && rangeState();
    const href = term && linkTo("error", { ...range, term, at: entry.time });
    return [
        button("Copy", () => copy(entry.text, "Line copied")),
        button("Copy link", () => act.link(entry)),
        button("Show context", () => act.around(entry, row)),
        ids && button("Follow trace", () => act.trace(entry), { title }),
        href && el("a", { class: "button", href }, "Open error"),
    ];
}

/** @type {(entry: Entry, row: HTMLElement, view: {isRaw: boolean, zone: string}, act: Actions) => void} */
export function fillDetails(entry, row, view, act) {
    const line = /** @type {HTMLElement} */ (row.querySelector(":scope > .line"));
    const fields = leaves(entry);
    const structured = messageOf(entry, fields);
    const trace = traceView(entry);
    const frame = entry.reading?.trace
        ?.find(({ path }) => path)
        ?.text.trim()
        .split("\n")[0];
    const hasTrace = (/** @type {string} */ text) => Boolean(frame && text.includes(frame));
    const values = longValues(
        entry,
        fields.filter(([name]) => name !== structured?.key),
    );
    // The view of the trace takes the place of its text.
    const isInMessage = hasTrace(structured?.whole ?? entry.text);
    const message = isInMessage ? { whole: entry.reading?.headline, rest: [] } : structured;
    const body = el("div", {});
    const raw = button("Raw", () => fill(raw.ariaPressed !== "true"));
    /** @param {boolean} isRaw */
    function fill(isRaw) {
        raw.ariaPressed = `${isRaw}`;
        const shown = isRaw ? null : message;
        const filled = el("span", {});
        fillLine(filled, entry, shown, openMax, true);
        // The user may have selected a word while this module loaded.
        if (filled.textContent !== line.textContent) fillLine(line, entry, shown, openMax, true);
        row.classList.toggle("tall", line.textContent?.includes("\n"));
        const blocks = values.filter(([, text]) => isRaw || !hasTrace(text)).map(block);
        body.replaceChildren((!isRaw && trace) || "", ...blocks);
    }
    fill(view.isRaw);
    const canSwitch = !view.isRaw && Boolean(trace || (message && message.whole !== entry.text));
    const head = el(
        "div",
        { class: "acts" },
        actions(entry, row, act),
        canSwitch && raw,
        exactTime(entry, view.zone),
    );
    row.append(
        el("div", { role: "gridcell", class: "details" }, head, body, fieldGroups(entry, act)),
    );
}
