// What a row shows of an entry: its level, the server's headline, and the other fields after it.
import { readObject, readWrapped } from "../common/json.js";
import { requestDetails } from "./request.js";
import { bare, levelClass, shortened } from "../common/text.js";

/**
 * @typedef {import("../logql/search.js").Entry} Entry
 * @typedef {{kind: string, text: string, pairs: [string, Value][], items: Value[]}} Value as `readJSON` returns it
 */

const levelKey =
    /^(level|lvl|severity|severity_?text|levelname|loglevel|log\.level|@l|@level|priority)$/i;
const timeKey = /^(time|ts|timestamp|@timestamp|@t|t|asctime|datetime)$/i;
const syslogLevels = ["emerg", "alert", "critical", "error", "warn", "notice", "info", "debug"];
const pinoLevels = ["trace", "debug", "info", "warn", "error", "fatal"];

/**
 * The name of a syslog (0 to 7) or pino and Bunyan (10 to 60) level; undefined for other text.
 * @param {string} text
 * @returns {string | undefined}
 */
export const numericLevel = (text) =>
    /^[0-7]$/.test(text)
        ? syslogLevels[Number(text)]
        : /^[1-6]\d$/.test(text)
          ? pinoLevels[Number(text[0]) - 1]
          : undefined;

/** @param {string} name */
export const isLevelKey = (name) => levelKey.test(name);

/**
 * The fields that the server has found beyond the members of a JSON line.
 * @param {Entry} entry
 * @returns {[string, Value][]}
 */
export const readFields = ({ reading }) =>
    Object.entries(reading?.fields ?? {}).map(([name, text]) => [
        name,
        { kind: "string", text, pairs: [], items: [] },
    ]);

/**
 * The scalar values and arrays of a line, named by their dotted paths.
 * @param {Entry} entry
 * @returns {[string, Value][]}
 */
export function leaves(entry) {
    /** @type {(pairs: [string, Value][], prefix: string) => [string, Value][]} */
    const flatten = (pairs, prefix) =>
        pairs.flatMap(([name, value]) =>
            value.kind === "object"
                ? flatten(value.pairs, `${prefix}${name}.`)
                : [[prefix + name, value]],
        );
    const object = readObject(entry.text);
    // Docker's wrapper may hold pairs with the message.
    const hasInnerMessage = Object.hasOwn(
        entry.reading?.fields ?? {},
        entry.reading?.message ?? "",
    );
    const shown = readWrapped(object) ?? (hasInnerMessage ? null : object);
    return shown ? flatten(shown.pairs ?? [], "") : readFields(entry);
}

/**
 * The level of a line is the one that the server has detected, so that rows agree with counts and searches.
 * @param {Entry} entry
 * @returns {string} one of `levelOrder`
 */
export const levelOf = ({ labels, metadata, parsed }) =>
    levelClass(metadata.detected_level ?? labels.detected_level ?? parsed.detected_level);

/** @param {Entry} entry whether it ends a request or job that failed, although its level is harmless */
export const isFailure = (entry) =>
    Boolean(entry.reading?.failed) && !["error", "critical"].includes(levelOf(entry));

/**
 * A headline is one short line without colors. Returns the text from the headline on, if it has it.
 * @type {(text: string, headline: string) => string | undefined}
 */
function continued(text, headline) {
    const start = headline.replace(/…$/, "");
    /** @param {string} other */
    const letters = (other) => other.replace(/[\s\p{C}]/gu, "");
    if (letters(bare(text.slice(0, 4000))).startsWith(letters(start))) return text;
    const at =
        start !== headline ? text.indexOf(start) : text.lastIndexOf(start, text.search(/\n|$/));
    // The value of a field ends where the headline does.
    return at < 0 || /["=]/.test(text[at - 1]) ? undefined : text.slice(at);
}

/**
 * The headline, its place, and the fields that it leaves out, without time and level. `whole` is the text of an open row, which is the
 * value of the field `key` or the line. Null if the raw line is all there is to show.
 * @param {Entry} entry
 * @param {[string, Value][]} fields
 * @returns {{key?: string, message: string, whole: string, place?: string, rest: string[][]} | null}
 */
export function messageOf(entry, fields = leaves(entry)) {
    const { reading, text } = entry;
    if (!reading?.headline) return null;
    const { headline, place, logged } = reading;
    const named = fields.filter(
        ([name, { kind }]) => kind === "string" && `.${name}`.endsWith(`.${reading.message}`),
    );
    const [key, own] = named.find(([name]) => name === reading.message) ?? named[0] ?? [];
    const others = fields.filter(
        ([name]) => name !== key && !isLevelKey(name) && !timeKey.test(name),
    );
    /** @param {[string, Value]} field */
    const isShown = ([name, { text = "" }]) =>
        headline === text ||
        headline.endsWith(`: ${text}`) ||
        headline.includes(`${name.split(".").pop()}=${text}`) ||
        (reading.trace && text.includes("\n"));
    const rest = others
        .filter((field) => !isShown(field))
        .map(([name, value]) => [name, brief(value)]);
    if (reading.isRequest || reading.fromMetadata) {
        const { duration, details } = requestDetails(entry, rest);
        // A load balancer's host would push the path out of view.
        const message = headline.replace(/ \w+:\/\/[^/ ]+(?=\/)/, " ") + duration;
        return { message, whole: message, rest: details };
    }
    const isText = reading.format === "text" && !own;
    const source = own?.text.trimEnd() ?? text;
    const full = reading.exception ? undefined : continued(source, headline);
    if (full === text || headline === text.trim()) return null;
    const whole = isText || (own && key !== "@mt") ? source : headline;
    const after = [
        ...(logged ? [[logged]] : []),
        ...(isText && (full || reading.exception) ? [] : rest),
    ];
    return { key, message: ((own || isText) && full) || headline, whole, place, rest: after };
}

/**
 * @param {Value} value
 * @returns {string}
 */
function brief({ kind, text, items }) {
    if (kind === "object") return "{…}";
    if (kind === "array")
        return `[${items.slice(0, 5).map(brief).join(", ")}${items.length > 5 ? ", …" : ""}]`;
    const shown = shortened(text.trimEnd(), 120);
    return /^\S+$/.test(shown) ? shown : `"${shown}"`;
}
