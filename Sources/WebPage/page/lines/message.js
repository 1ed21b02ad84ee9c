// What a row shows of a structured line: its level, its message, and the other fields after it.
import {readLine} from "../common/json.js";
import {levelClass, levelNames} from "../common/text.js";

/**
 * @typedef {import("../logql/search.js").Entry} Entry
 * @typedef {{kind: string, text: string, pairs: [string, Value][], items: Value[]}} Value as `readJSON` returns it
 */

/** The most likely one first, as in the server's pattern miner. */
const messageKeys = ["msg", "message", "@message", "@m", "@mt", "short_message", "MESSAGE", "Message", "log", "body", "Body", "event", "text"];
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

/** The lines whose level the server does not detect: a number, or one in Docker's escaped JSON. */
export const undetectedLevels = '|~ `"(level|PRIORITY|severity)": ?"?[0-9]|\\\\"level\\\\":`';
/** Extracts their level as `level_in_line`. */
export const levelParser = '| regexp `(?:"(?:level|PRIORITY|severity)": ?"?|\\\\"level\\\\": ?(?:\\\\")?)(?P<level_in_line>\\w{1,11})`';
const levelValues = [..."01234567", ...pinoLevels.flatMap((_, index) => `${index + 1}[0-9]`)];

/**
 * The label filter, after `levelParser`, for the lines of some level classes.
 * @param {string[]} classes
 */
export function levelCondition(classes) {
    const names = levelNames.filter((name) => classes.includes(levelClass(name))).join("|");
    const numbers = levelValues.filter((value) => classes.includes(levelClass(numericLevel(value.replace("[0-9]", "0")))));
    const undetected = `level_in_line!~"(?i)${["[0-7]|[1-6][0-9]", ...levelNames].join("|")}"`;
    if (!names) return `${undetected} and detected_level!~"(?i)${levelNames.join("|")}"`;
    return `level_in_line=~"(?i)${[...numbers, names].join("|")}" or (detected_level=~"(?i)${names}" and level_in_line!~"[0-9]+")`;
}

/** @param {string} name */
export const isLevelKey = (name) => levelKey.test(name);

/**
 * The scalar values and arrays of a line, named by their dotted paths.
 * @param {string} text
 * @returns {[string, Value][]}
 */
export function leaves(text) {
    /** @type {(pairs: [string, Value][], prefix: string) => [string, Value][]} */
    const flatten = (pairs, prefix) => pairs.flatMap(([name, value]) => (value.kind === "object" ? flatten(value.pairs, `${prefix}${name}.`) : [[prefix + name, value]]));
    const fields = flatten(readLine(text)?.tree.pairs ?? [], "");
    // Docker wraps the application's line.
    const inner = readLine(fields.find(([name]) => name === "log")?.[1].text ?? "");
    return inner?.parser === "json" ? flatten(/** @type {[string, Value][]} */ (inner.tree.pairs), "") : fields;
}

/**
 * @param {Entry} entry
 * @param {[string, Value][]} fields
 * @returns {string} a level, an HTTP status for access logs, or "unknown"
 */
export function levelOf({labels, metadata, parsed, text}, fields = leaves(text)) {
    const own = fields.find(([name]) => isLevelKey(name))?.[1].text ?? "";
    const names = [numericLevel(own), metadata.detected_level, labels.detected_level, numericLevel(labels.level ?? ""), labels.level, parsed.level, own];
    return names.find((name) => levelClass(name) !== "unknown") ?? /^[1-5]\d\d$/.exec(metadata.status ?? fields.find(([name]) => name === "status")?.[1].text ?? "")?.[0] ?? "unknown";
}

/**
 * The message and the other fields of a line, without its time and level; null if it has no message field.
 * @param {[string, Value][]} fields
 */
export function messageOf(fields) {
    /** @type {(matches: (name: string) => boolean) => [string, Value] | undefined} */
    const find = (matches) => fields.find(([name, {kind, text}]) => kind === "string" && text && matches(name));
    const found = messageKeys.map((key) => find((name) => name === key)).find(Boolean) ?? find((name) => /^[^.]+\.(msg|message)$/.test(name));
    if (!found) return null;
    const rest = fields.filter((field) => field !== found && !isLevelKey(field[0]) && !timeKey.test(field[0]));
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
