// Turns words, conditions and trace IDs into LogQL over all services.
import {postJSON, Refusal} from "../common/api.js";
import {aggregate} from "./counts.js";
import {levelCondition, levelParser, undetectedLevels} from "../lines/message.js";
import {counting, escapeRegex, everything, fieldName, quote, withParsers} from "./query.js";
import {read} from "./search.js";
import {levelClass, levelOrder} from "../common/text.js";

/** @typedef {{from: bigint, to: bigint}} Range */

const traceNames = ["trace_id", "traceID", "traceId", "traceid", "span_id", "request_id", "requestId", "correlation_id", "traceparent"];
const traceID = /^(?:00-([0-9a-f]{32})-[0-9a-f]{16}-[0-9a-f]{2}|[0-9a-f]{16}|[0-9a-f]{32}|[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}|(?:Root=)?1-[0-9a-f]{8}-[0-9a-f]{24})$/i;
const term = /(-(?=[^\s\d-]))?(?:([A-Za-z_@][\w.@-]*)(\s*(?:>=|<=|!=|=~|!~|==|[=<>])\s*|:)(?![=<>]))?("[^"]*"(?!\S)|'[^']*'(?!\S)|\S+)/g;
const number = /^-?\d+(\.\d+)?$|^(\d+(\.\d+)?(ns|us|µs|ms|s|m|h))+$|^\d+(\.\d+)?[kmgt]?i?b$/i;
/** @type {Record<string, string>} */
const negations = {"=": "!=", "!=": "=", "=~": "!~", "!~": "=~", "<": ">=", "<=": ">", ">": "<=", ">=": "<"};

/** @type {(range: Range | null, signal?: AbortSignal) => Promise<string[]>} */
const labelNames = async (range, signal) => (await postJSON("labels", {start: range?.from, end: range?.to}, signal)).data ?? [];

/**
 * The ID, if the text is one.
 * @param {string} text
 */
export function traceOf(text) {
    const match = traceID.exec(text);
    return match ? match[1] ?? match[0] : "";
}

/**
 * The query for all lines that have an ID in their text or in their metadata. It tests only the places where the range has the ID, which is
 * much faster than testing all.
 * @param {string} trace the ID, and perhaps after a space the name of metadata that holds it
 * @param {Range | null} range null for any time
 * @param {AbortSignal} [signal]
 * @returns {Promise<string>}
 */
export async function traceQuery(trace, range, signal) {
    const [id, own = traceNames[0]] = trace.split(" "), selector = everything(await labelNames(range, signal));
    const text = quote(id), all = [...new Set([own, ...traceNames])];
    /** @type {(names: string[], isNot?: boolean) => string} */
    const test = (names, isNot = false) => names.map((name) =>
        (name === "traceparent" ? `${name}${isNot ? "!~" : "=~"}${quote(`.*${escapeRegex(id)}.*`)}` : `${name}${isNot ? "!=" : "="}${text}`)).join(isNot ? " and " : " or ");
    /** @param {string[]} names */
    const anywhere = (names) => `${selector} | regexp ${quote(`(?P<id_in_line>${escapeRegex(id)})`)} | id_in_line!="" or ${test(names)}`;
    if (!range) return anywhere(all);
    /** @param {string} query */
    const exists = async (query) => (await read({query, ...range, limit: 1}, signal)).length > 0;
    const found = await aggregate({query: selector, ...range}, (range) => `sum by (${all.join(", ")}) (${counting(`${selector} | ${test(all)} != ${text}`, range)})`, signal);
    const used = all.filter((name) => found.some(({labels}) => labels[name]?.includes(id)));
    if (used.length) return await exists(`${selector} |= ${text} | ${test(used, true)}`) ? anywhere(used) : `${selector} | ${test(used)}`;
    const isMiscased = /^[^a-z]*[A-F][^a-z]*$/.test(id) && !await exists(`${selector} |= ${text}`);
    return isMiscased ? traceQuery(`${id.toLowerCase()} ${own}`, range, signal) : `${selector} |= ${text}`;
}

/** @param {string} message */
const invalid = (message) => new Refusal(400, `parse error: ${message}`);

/**
 * @param {string} text
 * @param {string[]} labels the names of stream labels
 * @param {boolean} hasNumericLevels
 */
export function translateTerms(text, labels, hasNumericLevels = false) {
    /** @type {string[][]} */
    const [matchers, conditions] = [[], []];
    /** @type {{isNot: boolean, words: string[]}[]} */
    const filters = [];
    let needsParser = false, isNumeric = false, previous = "", joiner = "";
    // OR binds more tightly than AND, so parentheses around alternatives change nothing.
    const flat = text.replace(/[“”„]/g, '"').replace(/(?<=^|\s)\(((?:"[^"]*"|[^\s()]+)(?:\s+OR\s+(?:"[^"]*"|[^\s()]+))+)\)(?=\s|$)/g, "$1");
    const sources = new Set(["json", "logfmt"]);
    let readsLevel = false;
    for (const [whole, minus, key, sign = "", typed] of flat.matchAll(term)) {
        if (["AND", "OR", "NOT"].includes(whole)) { joiner = whole; continue; }
        /** @param {string} text */
        const unquoted = (text) => (/^(".*"|'.*')$/s.test(text) ? text.slice(1, -1) : text);
        const isNot = Boolean(minus) || joiner === "NOT", isOr = joiner === "OR", value = unquoted(typed);
        const name = key === "service" && !labels.includes(key) ? "service_name" : fieldName([key ?? ""]);
        let op = sign.trim().replace(/^(:|==)$/, "=");
        joiner = "";
        const isText = !key || (sign === ":" && ![...labels, "level", "status"].includes(name)) || (/^[<>]/.test(op) && !number.test(value));
        if (isOr && previous !== (isText ? "text" : "condition")) throw invalid("OR combines two words or two conditions, not one of each");
        if (/\bOR\b/.test(flat) && /^-?\([^)]*$/.test(whole)) throw invalid("parentheses can only enclose alternatives, such as (refused OR reset)");
        if (isText) {
            const word = escapeRegex(key ? whole.slice(minus ? 1 : 0) : value.replace(/^\*+(?=.)|(?<=.)\*+$/g, ""));
            if (isOr) filters[filters.length - 1].words.push(word); else filters.push({isNot, words: [word]});
            previous = "text";
            continue;
        }
        let pattern = value;
        if (/^!?=$/.test(op) && (value.includes("*") || /^[1-5]xx$/.test(value))) {
            pattern = /^[1-5]xx$/.test(value) ? `${value[0]}..` : value.split("*").map(escapeRegex).join(".*");
            op = op === "=" ? "=~" : "!~";
        }
        if (isNot) op = negations[op];
        const level = name === "level" && /^!?=$/.test(op) && !/^\d+$/.test(value) && levelClass(value) !== "unknown" && levelClass(value);
        let condition = /^[<>]/.test(op) ? `${name} ${op} ${value}` : name + op + quote(pattern);
        if (level) {
            const classes = level === "error" ? [level, "critical"] : [level];
            const wanted = op === "=" ? classes : levelOrder.filter((other) => !classes.includes(other));
            readsLevel = hasNumericLevels;
            condition = readsLevel ? [wanted.filter((name) => name !== "unknown"), ...(wanted.includes("unknown") ? [["unknown"]] : [])].map((part) => `(${levelCondition(part)})`).join(" or ")
                : `detected_level${op === "=" ? "=~" : "!~"}"${classes.join("|").replace("critical", "critical|fatal")}"`;
        }
        if (["status", "method", "path", "bytes"].includes(name)) sources.add("access");
        isNumeric ||= /^[<>]/.test(op);
        needsParser ||= !level && !labels.includes(name);
        if (isOr) conditions[conditions.length - 1] += ` or ${condition}`;
        else if (!level && labels.includes(name) && /^=~?$/.test(op) && value && pattern !== ".*" && !/\bOR\b/.test(text)) matchers.push(condition);
        else conditions.push(condition);
        previous = "condition";
    }
    return [
        matchers.length ? `{${matchers.join(", ")}}` : everything(labels),
        ...filters.map(({isNot, words}) => `${isNot ? "!~" : "|~"} ${quote(`(?i)${words.join("|")}`)}`),
        // A line that a parser rejects keeps its metadata; one whose field is not a number is excluded.
        ...(needsParser ? [`${withParsers("{}", [...sources]).slice(3)} | drop __error__, __error_details__`] : []), ...(readsLevel ? [levelParser] : []),
        ...conditions.map((condition) => `| ${condition}`),
        ...(isNumeric ? ['| __error__=""'] : []),
    ].join(" ");
}

/**
 * @param {string} text anything that is not LogQL
 * @param {Range} range
 * @param {AbortSignal} signal
 */
export async function translate(text, range, signal) {
    const labels = await labelNames(range, signal), selector = everything(labels);
    if (/^(\||![=~>])/.test(text)) return `${selector} ${text}`;
    if (text === "*") return selector;
    const undetected = /\blevel\b/.test(text) ? await read({query: `${selector} ${undetectedLevels}`, ...range, limit: 1}, signal) : [];
    return translateTerms(text, labels, undetected.length > 0);
}
