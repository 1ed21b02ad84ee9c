// One line: its row, and everything that it has once it is open.
import {copy, el, icon} from "../common/dom.js";
import {readObject, readWrapped} from "../common/json.js";
import {isLevelKey, leaves, levelOf, messageOf, numericLevel, readFields} from "./message.js";
import {termName} from "../logql/plain.js";
import {fieldName} from "../logql/query.js";
import {appendLine, appendText, bytes, lineMax, shortened} from "../common/text.js";
import {clock, lasting, nowNanoseconds, written, zoneName} from "../common/time.js";

/// Longer values get the full width of an open line.
const longValue = 160;
/// An open line shows so much without being asked.
const openMax = 100_000;
/// Larger or deeper objects and arrays are folded.
const flatMembersMax = 12, flatDepthMax = 4;
/// A key as Fields and the server name it.
const keyName = (key) => key.replace(/[.-]/g, "_");
export const traceKey = /(^|[_./])((trace|request|req|correlation)[_.-]?id|trace(parent)?|@tr)$/i;

/// What a column shows of a line: a label, metadata, or a field that stands in the line itself; "" for none.
export function valueOf(entry, name) {
    for (const part of [entry.labels, entry.metadata, entry.parsed]) if (Object.hasOwn(part, name)) return part[name];
    // Read once, and kept as long as the line.
    entry.fields ??= new Map(fieldsOf(entry));
    return entry.fields.get(name) ?? "";
}

/// The fields of a line, and those inside Docker's wrapper: `[{title, pairs, sources}]`, with the sources that `withField` takes.
function layersOf(entry) {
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
const parsedText = ({kind, text}) => (kind === "literal" && text === "null" ? "" : text);

/// Of a name that labels or metadata have, the server calls the one in the line so.
const nameIn = (entry, name) => (Object.hasOwn(entry.labels, name) || Object.hasOwn(entry.metadata, name) ? `${name}_extracted` : name);

/// The headline first and the other fields after it, or the raw text; shortened to `length` characters.
function fillLine(line, entry, structured, length, breaks) {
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
    return el("div", {role: "row", class: `row ${level}`},
        el("span", {role: "gridcell", class: "time"}, clock(BigInt(entry.time), view.zone, {date: view.hasDates})),
        el("span", {role: "gridcell", class: "level"}, level === "unknown" ? "–" : level.replace("critical", "crit")),
        view.columns.map((name) => {
            const cell = el("span", {role: "gridcell", class: "column"});
            appendText(cell, shortened(valueOf(entry, name), lineMax));
            return cell;
        }),
        line);
}

/// A stack trace or another long value, complete and at full width.
function block(name, text) {
    const title = el("h2", {}), content = el("pre", {});
    appendText(title, name);
    fillLine(content, {text}, null, openMax, true);
    return el("section", {class: "block"}, title, content);
}

/// Fills an open row.
///
/// - Parameter act: `{filter(name, value, source, isNot), column(name), link(entry), around(entry, row), trace(entry, id), hasColumn(name)}`.
export function fillDetails(entry, row, view, act) {
    const line = row.querySelector(".line"), fields = leaves(entry), structured = messageOf(entry, fields);
    let isRaw = view.isRaw || !structured;
    const fill = () => {
        fillLine(line, entry, isRaw ? null : structured, openMax, true);
        row.classList.toggle("tall", line.textContent.includes("\n"));
    };
    fill();
    const texts = [...fields.filter(([name]) => name !== structured?.key).map(([name, value]) =>
        [name, value.kind !== "array" ? value.text : value.items.every(({kind}) => kind === "string") ? value.items.map(({text}) => text).join("\n") : "", value.kind]), ...Object.entries(entry.metadata)];
    const blocks = texts.filter(([, text, kind]) => text.length > longValue || (kind !== "array" && text.trimEnd().includes("\n"))).map(([name, text]) => block(name, text));
    const ids = texts.filter(([name, text]) => traceKey.test(name) && /^\S{6,200}$/.test(text));
    const id = ids.find(([name]) => /tr(ace|$)/i.test(name)) ?? ids[0] ?? /(?:trace[_-]?id["=: ]+|,(?=[0-9a-f]{16,32},[0-9a-f]{16}[,\]]))([\w-]{8,})/i.exec(entry.text.slice(0, lineMax))?.with(0, "trace_id");
    const time = BigInt(entry.time);
    const age = nowNanoseconds() - time;
    const nanoseconds = entry.time.slice(-9);
    const head = el("div", {class: "acts"},
        el("button", {type: "button", onclick: () => copy(entry.text, "Line copied")}, "Copy"),
        el("button", {type: "button", onclick: () => act.link(entry)}, "Copy link"),
        el("button", {type: "button", onclick: () => act.around(entry, row)}, "Show context"),
        id && el("button", {type: "button", title: `All lines with this ${id[0]}, in all services`, onclick: () => act.trace(entry, /(?:^00-|\/)([0-9a-f]{32})\b/.exec(id[1])?.[1] ?? id[1])}, "Follow trace"),
        !isRaw && el("button", {type: "button", "aria-pressed": false, onclick: ({target}) => { target.setAttribute("aria-pressed", isRaw = !isRaw); fill(); }}, "Raw"),
        el("span", {class: "when"}, `${written(time - (time % 60_000_000_000n), view.zone)}:${clock(time, "UTC", {digits: 0}).slice(-2)}.${nanoseconds} ${zoneName(view.zone)}`,
            age > 0n ? `, ${lasting(age)} ago` : ""));
    const groups = [];
    const group = (title, rows) => rows.length && groups.push(el("section", {}, el("h2", {}, title), el("dl", {}, rows)));
    for (const {title, pairs, sources} of layersOf(entry)) group(title, tree(pairs, [], sources, entry, act));
    const repeats = ([name, value]) => name === "service" && value === entry.labels.service_name || name === "level" && value === entry.metadata.detected_level;
    const flat = (pairs, source) => Object.entries(pairs).filter((pair) => !repeats(pair)).map(([name, value]) => field(termName(name), name, value, source, act));
    const inLine = new Map(fieldsOf(entry));
    group("Parsed", flat(Object.fromEntries(Object.entries(entry.parsed).filter(([name, value]) => inLine.get(name) !== value)), "parsed"));
    group("Metadata", flat(entry.metadata, "metadata"));
    group("Labels", flat(entry.labels, "label"));
    row.append(el("div", {role: "gridcell", class: "details", onclick: (event) => event.stopPropagation()}, head, blocks, el("div", {class: "groups"}, groups)));
}

const tree = (pairs, path, source, entry, act) => pairs.flatMap(([name, value]) => rowsOf(value, [...path, name], source, entry, act));

function rowsOf(value, path, source, entry, act) {
    const shown = keyName(path.join("_")), isArray = value.kind === "array";
    if (!isArray && value.kind !== "object") return [field(shown, source === "element" ? fieldName(path) : nameIn(entry, fieldName(path)), value.text, source, act, value.kind)];
    const members = () => (isArray ? value.items.flatMap((item) => rowsOf(item, path, "element", entry, act)) : tree(value.pairs, path, source, entry, act));
    const {length} = value.items ?? value.pairs;
    const isSmall = length > 0 && length <= flatMembersMax && path.length < flatDepthMax && !(isArray && source === "element");
    return isSmall ? members() : [folded(shown, value, members)];
}

/// A value with more inside, made only when it is opened.
function folded(name, value, members) {
    const names = value.kind === "object" ? value.pairs.map(([name]) => name) : [];
    const summary = value.kind === "array" ? `[ ${value.items.length} ]` : `{ ${names.slice(0, 4).join(", ")}${names.length > 4 ? ", …" : ""} }`;
    const label = el("dt", {}), short = el("summary", {});
    appendText(label, name);
    appendText(short, summary);
    const box = el("details", {}, short);
    box.addEventListener("toggle", () => box.append(el("dl", {}, members())), {once: true});
    return el("div", {class: "field"}, label, el("dd", {}, box));
}

function field(shown, name, value, source, act, kind = "string") {
    const label = el("dt", {title: name});
    appendText(label, shown);
    const text = el("dd", {class: kind});
    const level = isLevelKey(shown.replace(/^log_/, "")) && numericLevel(value);
    appendText(text, value === "" ? "\"\"" : value.length > longValue ? `${value.slice(0, longValue / 2)}…` : level ? `${value} (${level})` : value);
    const canFilter = value.length <= lineMax;
    const button = (sign, title, action) => el("button", {type: "button", title, "aria-label": title, onclick: action}, sign);
    text.append(el("span", {class: "do"},
        canFilter && button("=", `Include this ${shown}`, () => act.filter(name, parsedText({kind, text: value}), source, false)),
        canFilter && button("≠", `Exclude this ${shown}`, () => act.filter(name, parsedText({kind, text: value}), source, true)),
        source !== "element" && button(icon("column"), act.hasColumn(name) ? `Remove the column ${shown}` : `Show ${shown} as a column`, () => act.column(name)),
        button(icon("copy"), `Copy ${shown}`, () => copy(value, "Value copied"))));
    // A finger has no hover: it picks the field whose buttons it wants.
    return el("div", {class: "field", onclick: ({currentTarget}) => currentTarget.classList.toggle("picked")}, label, text);
}
