// What a row shows of a structured line: its level, its message, and the other fields after it.
import {readObject, readWrapped} from "../common/json.js";
import {requestOf} from "./request.js";
import {levelClass} from "../common/text.js";

/**
 * @typedef {import("../logql/search.js").Entry} Entry
 * @typedef {{kind: string, text: string, pairs: [string, Value][], items: Value[]}} Value as `readJSON` returns it
 */

const levelKey = /^(level|lvl|severity|severity_?text|levelname|loglevel|log\.level|@l|@level|priority)$/i;
const timeKey = /^(time|ts|timestamp|@timestamp|@t|t|asctime|datetime)$/i;
const syslogLevels = ["emerg", "alert", "critical", "error", "warn", "notice", "info", "debug"];
const pinoLevels = ["trace", "debug", "info", "warn", "error", "fatal"];

/**
 * The name of a syslog (0 to 7) or pino and Bunyan (10 to 60) level; undefined for other text.
 * @param {string} text
 * @returns {string | undefined}
 */
export const numericLevel = (text) => (/^[0-7]$/.test(text) ? syslogLevels[Number(text)] : /^[1-6]\d$/.test(text) ? pinoLevels[Number(text[0]) - 1] : undefined);

/** @param {string} name */
export const isLevelKey = (name) => levelKey.test(name);

/**
 * The fields that the server has found beyond the members of a JSON line.
 * @param {Entry} entry
 * @returns {[string, Value][]}
 */
export const readFields = ({reading}) => Object.entries(reading?.fields ?? {}).map(([name, text]) => [name, {kind: "string", text, pairs: [], items: []}]);

/**
 * The scalar values and arrays of a line, named by their dotted paths.
 * @param {Entry} entry
 * @returns {[string, Value][]}
 */
export function leaves(entry) {
    /** @type {(pairs: [string, Value][], prefix: string) => [string, Value][]} */
    const flatten = (pairs, prefix) => pairs.flatMap(([name, value]) => (value.kind === "object" ? flatten(value.pairs, `${prefix}${name}.`) : [[prefix + name, value]]));
    const object = readObject(entry.text);
    // Docker's wrapper may hold pairs with the message.
    const hasInnerMessage = Object.hasOwn(entry.reading?.fields ?? {}, entry.reading?.message ?? "");
    const shown = readWrapped(object) ?? (hasInnerMessage ? null : object);
    return shown ? flatten(shown.pairs ?? [], "") : readFields(entry);
}

/**
 * The level of a line is the one that the server has detected, so that rows agree with counts and searches.
 * @param {Entry} entry
 * @returns {string} one of `levelOrder`
 */
export const levelOf = ({labels, metadata, parsed}) => levelClass(metadata.detected_level ?? labels.detected_level ?? parsed.detected_level);

/**
 * The message and the other fields of a line, without its time and level; null if it has no message field and is no access log.
 * @param {Entry} entry
 * @param {[string, Value][]} fields
 */
export function messageOf(entry, fields = leaves(entry)) {
    /** @type {(matches: (name: string) => boolean) => [string, Value] | undefined} */
    const find = (matches) => fields.find(([name, {kind, text}]) => kind === "string" && text && matches(name));
    const key = entry.reading?.isRequest ? undefined : entry.reading?.message;
    const found = key ? find((name) => name === key) ?? find((name) => name.endsWith(`.${key}`)) : undefined;
    const rest = fields.filter((field) => field !== found && !isLevelKey(field[0]) && !timeKey.test(field[0]));
    if (!found) {
        const request = requestOf(entry, rest.map(([name, value]) => [name, brief(value)]));
        return request && {key: "", ...request};
    }
    // Serilog logs the template.
    const message = found[0] !== "@mt" ? found[1].text : found[1].text.replace(/\{[@$]?(\w+)[^{}]*\}/g, (hole, key) => rest.find(([name]) => name === key)?.[1].text ?? hole);
    return {key: found[0], message: message.trimEnd(), rest: rest.map(([name, value]) => [name, brief(value)])};
}

/**
 * @param {Value} value
 * @returns {string}
 */
function brief({kind, text, items}) {
    if (kind === "object") return "{…}";
    if (kind === "array") return `[${items.slice(0, 5).map(brief).join(", ")}${items.length > 5 ? ", …" : ""}]`;
    const start = text.slice(0, 120).split("\n")[0], shown = start === text ? text : `${start}…`;
    return /^\S+$/.test(shown) ? shown : `"${shown}"`;
}
