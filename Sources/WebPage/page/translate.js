// Turns words, conditions and trace IDs into LogQL over all services.
import {postJSON} from "./api.js";
import {aggregate} from "./counts.js";
import {counting, escapeRegex, everything, fieldName, quote} from "./query.js";
import {read} from "./search.js";
import {levelClass} from "./text.js";

/** @typedef {{from: bigint, to: bigint}} Range */

const traceNames = ["trace_id", "traceID", "traceId", "traceid", "span_id", "request_id", "requestId", "correlation_id"];
const traceID = /^(?:00-([0-9a-f]{32})-[0-9a-f]{16}-[0-9a-f]{2}|[0-9a-f]{16}|[0-9a-f]{32}|[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}|(?:Root=)?1-[0-9a-f]{8}-[0-9a-f]{24})$/i;
const term = /(-(?=[^\s\d-]))?(?:([A-Za-z_@][\w.@-]*)(\s*(?:>=|<=|!=|=~|!~|==|[=<>])\s*|:)(?![=<>]))?("[^"]*"|'[^']*'(?!\S)|\S+)/g;
const number = /^-?\d+(\.\d+)?$|^(\d+(\.\d+)?(ns|us|µs|ms|s|m|h))+$|^\d+(\.\d+)?[kmgt]?i?b$/i;
/** @type {Record<string, string>} */
const negations = {"=": "!=", "!=": "=", "=~": "!~", "!~": "=~", "<": ">=", "<=": ">", ">": "<=", ">=": "<"};
/** @type {Record<string, [string, string]>} the names of a level, and its pino numbers */
const levels = {
    critical: ["critical|fatal", "60"], error: ["error|critical|fatal", "50|60"], warn: ["warn", "40"], info: ["info", "30"], debug: ["debug", "20"], trace: ["trace", "10"],
};

/**
 * The query for all lines that have an ID in their text or in their metadata.
 * @param {string} id
 * @param {Range} range
 * @param {string} selector
 * @param {string[]} names metadata that may hold it, besides the usual ones
 * @param {AbortSignal} [signal]
 */
export async function traceQuery(id, range, selector, names, signal) {
    const text = quote(id), all = [...new Set([...names, ...traceNames])];
    /** @type {(names: string[], op: string, join: string) => string} */
    const conditions = (names, op, join) => names.map((name) => name + op + text).join(join);
    const onlyInMetadata = `${selector} | ${conditions(all, "=", " or ")} != ${text}`;
    const found = await aggregate({query: selector, ...range}, (range) => `sum by (${all.join(", ")}) (${counting(onlyInMetadata, range)})`, signal);
    const used = all.filter((name) => found.some(({labels}) => labels[name] === id));
    if (!used.length) return `${selector} |= ${text}`;
    const onlyInText = await read({query: `${selector} |= ${text} | ${conditions(used, "!=", " and ")}`, ...range, limit: 1}, signal);
    if (!onlyInText.length) return `${selector} | ${conditions(used, "=", " or ")}`;
    return `${selector} | regexp ${quote(`(?P<id_in_line>${escapeRegex(id)})`)} | id_in_line!="" or ${conditions(used, "=", " or ")}`;
}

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
    for (const [whole, minus, key, sign = "", typed] of text.matchAll(term)) {
        if (["AND", "OR", "NOT"].includes(whole)) { joiner = whole; continue; }
        /** @param {string} text */
        const unquoted = (text) => (/^(".*"|'.*')$/s.test(text) ? text.slice(1, -1) : text);
        const isNot = Boolean(minus) || joiner === "NOT", isOr = joiner === "OR", value = unquoted(typed);
        const name = key === "service" && !labels.includes(key) ? "service_name" : fieldName([key ?? ""]);
        let op = sign.trim().replace(/^(:|==)$/, "=");
        joiner = "";
        const isText = !key || (sign === ":" && ![...labels, "level", "status"].includes(name)) || (/^[<>]/.test(op) && !number.test(value));
        if (isText) {
            const word = escapeRegex(key ? whole.slice(minus ? 1 : 0) : value.replace(/^\*+(?=.)|(?<=.)\*+$/g, ""));
            if (isOr && previous === "text") filters[filters.length - 1].words.push(word); else filters.push({isNot, words: [word]});
            previous = "text";
            continue;
        }
        let pattern = value;
        if (/^!?=$/.test(op) && (value.includes("*") || /^[1-5]xx$/.test(value))) {
            pattern = /^[1-5]xx$/.test(value) ? `${value[0]}..` : value.split("*").map(escapeRegex).join(".*");
            op = op === "=" ? "=~" : "!~";
        }
        if (isNot) op = negations[op];
        const level = name === "level" && /^!?=$/.test(op) && !/^\d+$/.test(value) ? levels[levelClass(value)] : undefined;
        let condition = /^[<>]/.test(op) ? `${name} ${op} ${value}` : name + op + quote(pattern);
        if (level) {
            const [match, join] = op === "=" ? ["=~", "or"] : ["!~", "and"];
            condition = `detected_level${match}"${level[0]}"${hasNumericLevels ? ` ${join} level${match}"${level[1]}"` : ""}`;
        }
        isNumeric ||= /^[<>]/.test(op);
        needsParser ||= level ? hasNumericLevels : !labels.includes(name);
        if (isOr && previous === "condition") conditions[conditions.length - 1] += ` or ${condition}`;
        else if (!level && labels.includes(name) && /^=~?$/.test(op) && value && pattern !== ".*" && !/\bOR\b/.test(text)) matchers.push(condition);
        else conditions.push(condition);
        previous = "condition";
    }
    return [
        matchers.length ? `{${matchers.join(", ")}}` : everything(labels),
        ...filters.map(({isNot, words}) => `${isNot ? "!~" : "|~"} ${quote(`(?i)${words.join("|")}`)}`),
        // A line that a parser rejects keeps its metadata; one whose field is not a number is excluded.
        ...(needsParser ? ["| json | logfmt | drop __error__, __error_details__"] : []), ...conditions.map((condition) => `| ${condition}`),
        ...(isNumeric ? ['| __error__=""'] : []),
    ].join(" ");
}

/**
 * @param {string} text anything that is not LogQL
 * @param {Range} range
 * @param {AbortSignal} signal
 */
export async function translate(text, range, signal) {
    const labels = (await postJSON("labels", {start: range.from, end: range.to}, signal)).data ?? [], selector = everything(labels);
    if (/^(\||![=~>])/.test(text)) return `${selector} ${text}`;
    if (text === "*") return selector;
    const id = traceID.exec(text);
    if (id) return traceQuery(id[1] ?? id[0], range, selector, [], signal);
    const numbered = /\blevel\b/.test(text) ? await read({query: `${selector} |~ \`"level": ?[1-6]0\\b\``, ...range, limit: 1}, signal) : [];
    return translateTerms(text, labels, numbered.length > 0);
}
