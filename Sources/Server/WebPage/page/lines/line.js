// One line: its fields and its row.
import {el} from "../common/dom.js";
import {readObject, readWrapped} from "../common/json.js";
import {isFailure, levelOf, messageOf, readFields} from "./message.js";
import {fieldName} from "../logql/query.js";
import {appendLine, appendText, bytes, lineMax, quoted, shortened} from "../common/text.js";
import {clock} from "../common/time.js";

/// A key as Fields and the server name it.
export const keyName = (key) => key.replace(/[.-]/g, "_");
export const traceKey = /(^|[_./])((trace|request|req|correlation)[_.-]?id|trace(parent)?|@tr)$/i;

/// What a column shows of a line: a label, metadata, or a field that stands in the line itself; "" for none.
export function valueOf(entry, name) {
    for (const part of [entry.labels, entry.metadata, entry.parsed]) if (Object.hasOwn(part, name)) return part[name];
    // Read once, and kept as long as the line.
    entry.fields ??= new Map(fieldsOf(entry));
    return entry.fields.get(name) ?? "";
}

/** @type {(entries: import("../logql/search.js").Entry[], columns?: string[]) => string[]} a warning for each empty column */
export const missingFields = (entries, columns = []) =>
    columns.filter((name) => entries.length && !entries.some((entry) => valueOf(entry, name))).map((name) => `no listed line has the field \`${name}\``);

/// The fields of a line, and those inside Docker's wrapper: `[{title, pairs, sources}]`, with the sources that an edit of a search takes.
export function layersOf(entry) {
    const object = readObject(entry.text), inner = readWrapped(object);
    const found = inner ? inner.pairs : readFields(entry);
    const layers = found.length ? [{title: "Fields", pairs: found, sources: [entry.reading?.format === "logfmt" && !object && isLogfmt(entry.text) ? "logfmt" : "autoparse"]}] : [];
    if (!object) return layers;
    const isWrapper = layers.length && object.pairs.some(([name]) => name === "log");
    const own = {title: isWrapper ? "Docker" : "Fields", pairs: object.pairs, sources: ["json"]};
    return isWrapper ? [...layers, own] : [own, ...layers.map((layer) => ({...layer, title: "Derived"}))];
}

/// Whether `logfmt` reads its pairs as `autoparse` does.
const isLogfmt = (text) => !/[,;|&'()[\]{}\x1b]/.test(text.replace(/"(?:[^"\\]|\\.)*"/g, ""));

/// `[name, value, sources]` of each field that a parser of the server would find in the line.
export function* fieldsOf(entry) {
    const walk = function* (pairs, path, sources) {
        for (const [name, value] of pairs) {
            const at = [...path, name];
            if (value.kind === "object") yield* walk(value.pairs, at, sources);
            else if (value.kind !== "array") yield [nameIn(entry, fieldName(at)), parsedText(value), sources];
        }
    };
    for (const {pairs, sources} of layersOf(entry).reverse()) yield* walk(pairs, [], sources);
}

/// The json parser makes no label of a null.
export const parsedText = ({kind, text}) => (kind === "literal" && text === "null" ? "" : text);

/// Of a name that labels or metadata have, the server calls the one in the line so.
export const nameIn = (entry, name) => (Object.hasOwn(entry.labels, name) || Object.hasOwn(entry.metadata, name) ? `${name}_extracted` : name);

/// The headline first and the other fields after it, or the raw text; shortened to `length` characters.
export function fillLine(line, entry, structured, length, breaks) {
    const text = (breaks ? structured?.whole : structured?.message) ?? entry.text;
    line.replaceChildren();
    appendLine(line, shortened(text, length), breaks);
    if (text.length > length) {
        const all = breaks && el("button", {type: "button", class: "small", onclick: () => fillLine(line, entry, structured, Infinity, true)}, `Show all ${bytes(text.length)}`);
        return line.append(el("span", {class: "rest"}, " … ", all || `${bytes(text.length - length)} more`));
    }
    if (structured?.place && !breaks) appendText(line.appendChild(el("span", {class: "place"})), `  ${structured.place}`);
    if (!structured?.rest.length || breaks) return;
    const rest = el("span", {class: "rest"});
    appendText(rest, `  ${structured.rest.map(([key, value]) => (value === undefined ? key : `${keyName(key)}=${value}`)).join(" ")}`.replace(/(?<=^.{2000}).+/s, "…"));
    line.append(rest);
}

/// - Parameter view: `{zone, hasDates, columns, isRaw}`.
export function makeRow(entry, view) {
    const level = levelOf(entry);
    const line = el("span", {role: "gridcell", class: "line"});
    fillLine(line, entry, view.isRaw ? null : messageOf(entry), lineMax, false);
    return el("div", {role: "row", class: `row ${level}${isFailure(entry) ? " failed" : ""}`},
        el("span", {role: "gridcell", class: "time"}, clock(BigInt(entry.time), view.zone, {date: view.hasDates})),
        el("span", {role: "gridcell", class: "level"}, isFailure(entry) ? "fail" : level === "unknown" ? "–" : level.replace("critical", "crit")),
        view.columns.map((name) => quoted("span", {role: "gridcell", class: "column"}, shortened(valueOf(entry, name), lineMax))),
        line);
}
