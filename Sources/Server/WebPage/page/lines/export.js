// Saves the loaded lines, or all that match, as a file; or copies the query as a command.
import {copy, el, toast} from "../common/dom.js";
import {menuKeys, popUp} from "../common/popups.js";
import {valueOf as fieldValue} from "./line.js";
import {levelOf} from "./message.js";
import {singlePage} from "./pager.js";
import {stream} from "../logql/search.js";
import {copyLink, iso, scope, shownRange, states} from "../common/state.js";
import {number, plural} from "../common/text.js";

/**
 * @typedef {import("../logql/search.js").Entry} Entry
 * @typedef {import("../logql/plain.js").Translation} Translation
 * @typedef {{extension: string, type: string, head?: (columns: string[]) => string, line: (entry: Entry, columns: string[]) => string}} Format
 */

/** @param {string} text */
export const quoted = (text) => `'${text.replaceAll("'", "'\\''")}'`;

/** The flags of logq for this server and tenant. */
export const serverFlags = () => `${scope.tenant ? ` --org-id ${quoted(scope.tenant)}` : ""} --addr ${quoted(new URL(".", location.href).href.replace(/\/$/, ""))}`;

/** @type {(search: Translation, query: string) => string} */
function command(search, query) {
    const {from, to} = shownRange();
    const limit = search.log.sortField || query !== search.query ? singlePage : 0;
    /** @type {string[]} */
    const columns = states.search.columns ?? [];
    const fields = columns.length ? ` --fields ${quoted([...new Set([...columns, "__line__"])].join(","))}` : "";
    return `logq query ${quoted(query)} --from ${iso(from)} --to ${iso(to)} --limit ${limit}${states.search.order === "oldest" ? " --forward" : ""}${fields}${serverFlags()}`;
}

/**
 * A CSV cell. One that a spreadsheet would calculate gets a leading apostrophe.
 * @param {string} text
 */
export function cell(text) {
    const safe = /^[=+\-@\t\r]/.test(text) && !/^[+-]?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?$/i.test(text) ? `'${text}` : text;
    return /[",\n\r]/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe;
}

/** @type {Record<string, Format>} */
const formats = {
    Text: {extension: "txt", type: "text/plain", line: ({time, text}) => `${iso(BigInt(time))} ${text}`},
    "Raw lines": {extension: "log", type: "text/plain", line: ({text}) => text},
    "JSON lines": {
        extension: "jsonl", type: "application/x-ndjson",
        line: ({time, text, labels, metadata, parsed}) => JSON.stringify({time: iso(BigInt(time)), labels: {...labels, ...metadata, ...parsed}, line: text}),
    },
    CSV: {
        extension: "csv", type: "text/csv", head: (columns) => `${["time", "level", ...columns, "line"].map(cell).join(",")}\n`,
        line: (entry, columns) => [iso(BigInt(entry.time)), levelOf(entry), ...columns.map((name) => fieldValue(entry, name)), entry.text].map(cell).join(","),
    },
};

/**
 * @param {BlobPart[]} parts
 * @param {{extension: string, type: string}} format
 */
export function save(parts, {extension, type}, name = "logs") {
    const url = URL.createObjectURL(new Blob(parts, {type}));
    el("a", {href: url, download: `${name}-${new Date().toISOString().slice(0, 19).replaceAll(":", "")}.${extension}`}).click();
    setTimeout(() => URL.revokeObjectURL(url), 60_000);
}

/**
 * @param {HTMLElement} opener
 * @param {{results: import("./results.js").Results, search: Translation, query: string, total: number | null,
 *     notice: (text: string, action?: () => void, label?: string, isCalm?: boolean) => void}} page `query` is the search in the order of the list
 */
export function openExport(opener, {results, search, query, total, notice}) {
    const menu = menuKeys(el("div", {class: "menu", role: "group", "aria-label": "Export"}));
    const panel = popUp(menu, opener, {align: "right"});
    /** @type {(text: string, action: () => unknown) => HTMLElement} */
    const item = (text, action) => el("button", {type: "button", onclick: () => { panel.close(); action(); }}, text);
    const columns = [...results.columns];
    /** @type {(format: Format, entries: Entry[]) => Blob} a browser may keep a Blob on disk */
    const piece = ({line}, entries) => new Blob([entries.map((entry) => `${line(entry, columns)}\n`).join("")]);
    /** @param {Format} format */
    const saveAll = async (format) => {
        const stop = new AbortController(), parts = /** @type {BlobPart[]} */ ([format.head?.(columns) ?? ""]);
        let count = 0, warning = "";
        const report = () => notice(`Exporting: ${plural(count, "line")}…`, () => stop.abort(), "Cancel", true);
        report();
        try {
            await stream({query: search.log.unsorted, ...shownRange(), forward: true}, stop.signal, (entries, {warnings}) => {
                parts.push(piece(format, entries));
                count += entries.length;
                warning = warnings.join("\n");
                report();
            });
            save(parts, format);
            notice(warning);
            toast(`${plural(count, "line")} saved`);
        } catch (error) {
            notice(stop.signal.aborted ? "" : `The export failed after ${plural(count, "line")}, and no file was saved. ${/** @type {Error} */ (error).message}`);
        }
    };
    const all = Object.entries(formats);
    menu.append(el("h2", {}, "All matching lines", el("small", {}, total === null ? "" : number(total))), ...all.map(([name, format]) => item(name, () => saveAll(format))));
    menu.append(el("hr", {}), el("h2", {}, "Loaded lines", el("small", {}, number(results.list.count))),
        ...all.map(([name, format]) => item(name, () => save([format.head?.(columns) ?? "", piece(format, results.list.entries)], format))));
    menu.append(el("hr", {}), item("Copy as a logq command", () => copy(command(search, query), "Command copied")), item("Copy link", () => copyLink({at: ""})));
    panel.place();
    menu.querySelector("button").focus();
}
