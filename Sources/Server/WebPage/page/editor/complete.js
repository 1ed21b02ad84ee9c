// What could stand at the caret: names and values that the server has, stages and functions of LogQL.
import {postJSON} from "../common/api.js";
import {phrase, translate} from "../logql/plain.js";
import {addsFailureRate, loadClause} from "../stats/compose.js";
import {aroundStats, looksLikeLogQL} from "./syntax.js";
import {read} from "../logql/search.js";
import {escapeRegex, fieldName, quote, tokens, unquote} from "../logql/query.js";

const stages = [
    ["json", "parse JSON"], ["logfmt", "parse key=value"], ["autoparse", "parse any format"], ["errors", "only errors"], ["fingerprint", "group errors"],
    ["fingerprint variant", "group errors as the Errors list does"], ["outcomes", "only the ends of requests and jobs"], ["headline", "a pattern of the message", 'headline ""'],
    ["pattern", "parse with a pattern", 'pattern "<_>"'], ["regexp", "parse with a regex", 'regexp ""'],
    ["unpack", "lines packed by an agent"], ["line_format", "rewrite the line", 'line_format "{{.}}"'], ["label_format", "rename labels"], ["decolorize", "remove color codes"],
    ["drop", "remove labels"], ["keep", "only these labels"], ["unwrap", "a field as number"],
    ["search", "the line or its metadata", 'search ""'], ["sort", "the whole range by fields", "sort "], ["distinct", "one line for each value", "distinct "],
    ["stats", "a table or chart", "stats "],
];
const functions = [
    ["count_over_time", "lines"], ["rate", "lines per second"], ["bytes_over_time", "bytes"], ["bytes_rate", "bytes per second"], ["sum_over_time", "of unwrapped numbers"],
    ["avg_over_time", "of unwrapped numbers"], ["max_over_time", "of unwrapped numbers"], ["min_over_time", "of unwrapped numbers"], ["quantile_over_time", "of unwrapped numbers"],
    ["absent_over_time", "1 if no logs"], ["sum", "over series"], ["avg", "over series"], ["max", "over series"], ["min", "over series"], ["count", "series"],
    ["topk", "the largest series"], ["bottomk", "the smallest series"], ["approx_count_distinct", "distinct values of a field"],
    ["new_errors", "errors that have begun or come back"],
    ["abs", "absolute value"], ["ceil", "round up"], ["floor", "round down"], ["round", "to the nearest multiple"],
    ["clamp_min", "at least a number"], ["clamp_max", "at most a number"], ["label_replace", "rewrite a label"], ["label_join", "join labels"],
];
const calls = functions.map(([text, hint]) => ({text, hint, insert: `${text}(`}));
const choices = (rows) => rows.map(([text, hint, insert = `${text} `]) => ({text, hint, insert}));
const measures = choices([
    ["count()", "lines", "count()"], ["count", "lines with a condition", "count("], ["count_distinct", "distinct values", "count_distinct("],
    ...["avg", "sum", "min", "max", "median", "p50", "p90", "p95", "p99"].map((name) => [name, "of a field", `${name}(`]),
]);
const afterMeasure = choices([["by", "groups"], ["as", "a name"], ["if", "only some lines", "if ("]]);
const groupings = choices([["time()", "a chart", "time()"], ["bucket", "a histogram", "bucket("]]);
const resultStages = choices([["filter", "rows by their measures"], ["compare", "with an earlier time"], ["sort", "by a column"], ["head", "the first rows"]]);
const levels = ["error", "warn", "info", "debug", "trace", "critical", "none"];
const classes = [
    ["error", "errors"], ["outcome", "requests and jobs"], ["failed", "5xx and failed jobs"], ["abandoned", "the caller gave up"], ["rejected", "4xx"],
    ["ok", "successful requests and jobs"], ["job", "jobs"], ["probe", "health checks"], ["request", "any HTTP status"], ["5xx", "a 5xx status"],
].map(([text, hint]) => ({text, hint, insert: `:${text}`}));
const outcomeFields = ["outcome", "operation", "operation_kind", "operation_seconds"];
const outcomeTerm = /(?<=^|[\s(])is:(?:outcome|ok|rejected|failed|abandoned|job|probe)\b/;
const ranges = ["$__auto", "1m", "5m", "10m", "1h", "1d"];

const cache = new Map();
/// An answer is kept for half a minute: typing asks for the same again and again.
function cached(key, ask) {
    const known = cache.get(key);
    if (known && Date.now() - known.at < 30_000) return known.answer;
    const answer = ask();
    answer.catch(() => cache.delete(key));
    if (cache.size > 200) cache.clear();
    cache.set(key, {at: Date.now(), answer});
    return answer;
}

const form = (selector, {from, to}) => ({query: selector || null, start: from, end: to});
/// Ranges that move with the clock share their answers for a minute.
const timesKey = ({from, to}) => `${from / 60_000_000_000n}-${to / 60_000_000_000n}`;

const labelNames = (selector, range) => cached(`names ${selector} ${timesKey(range)}`, async () =>
    (await postJSON("labels", form(selector, range))).data ?? []);
const labelValues = (name, selector, range) => cached(`values ${name} ${selector} ${timesKey(range)}`, async () =>
    (await postJSON(`label/${encodeURIComponent(name)}/values`, form(selector, range))).data ?? []);
const fieldNames = (selector, range) => cached(`fields ${selector} ${timesKey(range)}`, async () =>
    (await postJSON("detected_fields", {query: selector, start: range.from, end: range.to, line_limit: 500})).fields ?? []);

/// Those that begin with what is typed, then those that have it inside.
function matching(list, typed) {
    const want = typed.toLowerCase();
    const text = (choice) => (choice.match ?? choice.text).toLowerCase();
    return list.filter((choice) => text(choice).includes(want) && text(choice) !== want)
        .sort((a, b) => text(b).startsWith(want) - text(a).startsWith(want));
}

/// - Returns: `{from, list: [{text, hint, insert, back}]}`: what is typed from `from` on is replaced; null where nothing is to be said.
export async function candidates(text, caret, range, isAskedFor = false) {
    const before = tokens(text.slice(0, caret));
    const last = before.at(-1);
    const isTyping = last?.kind === "word" || last?.kind === "?" && /["`]/.test(last.text[0]);
    const typed = isTyping ? last.text : "";
    const from = caret - typed.length;
    const signs = before.filter(({kind}) => kind !== "space").slice(0, isTyping ? -1 : undefined);
    const previous = signs.at(-1)?.text;
    const opened = signs.findLastIndex(({text}) => text === "{"), closed = signs.findLastIndex(({text}) => text === "}");
    if (opened > closed) return inSelector(text, caret, signs.slice(opened + 1), {typed, from, previous, range});
    const stats = aroundStats(text.slice(0, caret));
    if (stats && typed !== "stats") return inStats(stats, caret, range);
    if (!looksLikeLogQL(text)) {
        if (previous === "|" && signs.at(-2)?.text !== "|") return {from, list: matching(choices(stages.filter(([name]) => ["stats", "sort", "distinct"].includes(name))), typed)};
        const found = await inSearch(text, caret, range, isAskedFor);
        // The first word may also begin a metric query.
        if (signs.length || typed.length < 3) return found;
        return {from, list: [...found?.list ?? [], ...matching(calls, typed)]};
    }
    if (previous === "[" ) return {from, list: ranges.map((text) => ({text, insert: text + "]"}))};
    if (typed.startsWith('"') || typed.startsWith("`")) return null;
    if ((previous === "(" || previous === ",") && /\b(by|without)\s*\([^()]*$/.test(text.slice(0, caret))) {
        return {from, list: matching((await labelNames("", range)).map((text) => ({text})), typed)};
    }
    // In a subquery, the nearest selector is its own.
    const selector = closed < 0 ? "" : text.slice(signs[opened]?.start, signs[closed].end);
    const stage = signs.slice(signs.findLastIndex(({text}) => text === "|") + 1).map(({text}) => text);
    const isFieldList = selector && ["sort", "distinct"].includes(stage[0]);
    if (isFieldList && (stage.length === 1 || previous === ",")) {
        const [fields, labels] = await Promise.all([fieldNames(selector, range), labelNames(selector, range)]);
        return {from, list: matching([...fields.map(({label, type}) => ({text: label, hint: type})), ...labels.map((text) => ({text, hint: "label"}))], typed)};
    }
    if (isFieldList && stage[0] === "sort" && !["asc", "desc"].includes(previous)) {
        return {from, list: matching([{text: "desc", hint: "largest first"}, {text: "asc", hint: "smallest first"}], typed)};
    }
    if (stage.join() === "fingerprint" && typed) return {from, list: matching([{text: "variant", hint: "also sets error_variant"}], typed)};
    if (selector && stage.length === 1 && typed && !stages.some(([name]) => name === stage[0])) {
        return {from, list: matching([{text: "in", hint: "the values of another query", insert: "in ({})", back: 2}], typed)};
    }
    if (previous === "|" && selector) {
        const fields = await fieldNames(selector, range).catch(() => []);
        const used = signs.map(({text}) => text).join(" ");
        const missing = (parsers) => (parsers ?? []).filter((name) => !used.includes(`| ${name} |`)).map((name) => `${name} | `).join("");
        const list = stages.map(([text, hint, insert]) => ({text, hint, insert, back: insert?.endsWith('"') ? 1 : 0}))
            .concat(fields.map(({label, type, parsers}) => ({text: label, hint: type, insert: `${missing(parsers)}${label}=""`, back: 1})));
        return {from, list: matching(list, typed)};
    }
    if (typed && (!previous || ["(", ",", "+", "-", "*", "/"].includes(previous))) {
        return {from, list: matching(calls, typed)};
    }
    return null;
}

/// The complete matchers with which some tokens begin.
function matchersOf(signs) {
    const matchers = [];
    for (let at = 0; signs[at + 2]?.kind === "string" && signs[at].kind === "word"; at += 4) {
        matchers.push(signs.slice(at, at + 3).map(({text}) => text).join(""));
        if (signs[at + 3]?.text !== ",") break;
    }
    return matchers;
}

async function inSelector(text, caret, signs, {typed, from, previous, range}) {
    // The other conditions narrow what can stand here.
    const done = matchersOf(signs);
    const after = matchersOf(tokens(text.slice(caret).replace(/^[^,}]*,?/, "")).filter(({kind}) => kind !== "space"));
    const others = [...done, ...after].filter((condition) => !/(=~?"")$/.test(condition));
    const selector = others.length ? `{${others.join(", ")}}` : "";
    if (["=", "!=", "=~", "!~"].includes(previous)) {
        const start = typed.replace(/^["`]/, "");
        const closes = /^["`]/.test(text.slice(caret)) ? 1 : 0;
        const values = await labelValues(signs.at(-2).text, selector, range);
        return {from, list: matching(values.map((value) => ({text: value, match: value, insert: closes ? quote(value).slice(0, -1) : quote(value)})), unquote(`"${start}"`))};
    }
    if (previous === "{" || previous === ",") {
        const names = await labelNames(selector, range);
        return {from, list: matching(names.map((text) => ({text, insert: `${text}=`})), typed)};
    }
    return null;
}

/** @typedef {{from: bigint, to: bigint}} Range */

/** @type {(search: string, range: Range) => Promise<[string, string][]>} the labels, metadata and fields of the newest lines */
const sample = (search, range) => cached(`sample ${search} ${timesKey(range)}`, async () => {
    const {log} = await translate(search, range, {fields: "all"});
    const entries = await read({query: log.extracting.any, from: range.from, to: range.to, limit: 300});
    return entries.flatMap(({labels, metadata, parsed}) => [labels, metadata, parsed].flatMap((pairs) => Object.entries(pairs ?? {})));
});

/** @type {(key: string, services: string, range: Range) => Promise<string[]>} the most frequent first */
async function searchValues(key, services, range) {
    if (key === "level") return levels;
    if (key === "service") return labelValues("service_name", "", range);
    const name = fieldName([key.replace(/^@/, "")]), counts = new Map();
    const [pairs, ofStreams] = await Promise.all([sample(`${services} ${key}=*`, range), labelValues(name, "", range)]);
    for (const [other, value] of pairs) if (other === name || other === `${name}_extracted`) counts.set(value, (counts.get(value) ?? 0) + 1);
    return [...new Set([...[...counts.keys()].sort((a, b) => counts.get(b) - counts.get(a)), ...ofStreams])].filter((value) => value && value.length <= 200);
}

/**
 * Names and values in a plain search.
 * @param {string} text
 * @param {number} caret
 * @param {Range} range
 * @param {boolean} isAskedFor names are listed before a letter is typed
 */
async function inSearch(text, caret, range, isAskedFor) {
    const head = text.slice(0, caret), [term, key, sign, value] = /(?<=(?:^|[\s(])-?)(@?[\w.]*)(?:(==|!=|=|:)("[^"]*|[^\s"]*))?$/.exec(head) ?? [];
    if (term === undefined) return null;
    const earlier = head.slice(0, caret - term.length);
    // Within a phrase or a stage, there is no term.
    if (/["|]/.test(earlier.replace(/"(?:[^"\\]|\\.)*"/g, "")) || !sign && key.length < 2 && !isAskedFor) return null;
    if (key === "is" && sign === ":") return {from: caret - value.length - 1, list: matching(classes, value)};
    const services = /(?<=^|\s)service(?:==?|:)(?:"[^"]*"|[^\s"]+)(?=\s)/.exec(earlier)?.[0] ?? "";
    const extractions = earlier.match(/(?<=^|\s)extract:"(?:[^"\\]|\\.)*"/g) ?? [];
    const scope = [services, ...extractions, ...outcomeTerm.test(earlier) ? ["is:outcome"] : []].join(" "), names = await searchNames(scope, range);
    if (!sign) return {from: caret - key.length, list: matching(names.map((name) => ({text: name, hint: "field", insert: `${name}=`})), key.replace(/^@/, "").replaceAll(".", "_"))};
    // A colon may be text, as in a URL.
    if (!key || sign === ":" && !names.includes(fieldName([key.replace(/^@/, "")]))) return null;
    const list = (await searchValues(key, scope, range)).map((text) => ({text, insert: exactly(sign, text)}));
    return {from: caret - value.length - sign.length, list: matching(list, value.replace(/^"/, ""))};
}

/** @type {(sign: string, value: string) => string} the end of a term in which the value is no wildcard */
function exactly(sign, value) {
    if (/\*|^\d+x+$/i.test(value)) return sign === "!=" ? `!~${phrase(escapeRegex(value))}` : `==${phrase(value)}`;
    return sign + (/^[\p{L}\p{N}_./:@-]+$/u.test(value) ? value : phrase(value));
}

/** @type {(search: string, range: Range) => Promise<string[]>} */
async function searchNames(search, range) {
    const [pairs, labels] = await Promise.all([sample(search, range), labelNames("", range)]);
    const names = new Set(["service", "level", ...pairs.map(([name]) => name.replace(/_extracted$/, "")), ...labels]);
    if (/(^|\s)is:error\b/.test(search)) names.add("error_title").add("error_variant");
    if (outcomeTerm.test(search)) for (const name of outcomeFields) names.add(name);
    return [...names].filter((name) => !["service_name", "detected_level"].includes(name));
}

/** @type {(lines: string, head: string) => Promise<object[]>} the error rate may rewrite all that has been typed */
async function measuresAfter(lines, head) {
    const end = /(^|,)\s*$/.exec(head);
    const clause = end && await loadClause(`${lines}\n| stats ${head.slice(0, end.index)}`.trim()).catch(() => null);
    if (!clause?.withErrorRate) return measures;
    const rate = addsFailureRate(clause) ? {text: "failure_rate", hint: "the share of failed and abandoned"} : {text: "error_rate", hint: "the share of errors"};
    return [measures[0], {...rate, from: 0, insert: clause.withErrorRate}, ...measures.slice(1)];
}

/** @param {string} head gets `_` for each character in quotes or parentheses */
function masked(head) {
    let depth = 0;
    return tokens(head).map(({kind, text}) => {
        depth -= Number(text === ")");
        const isInner = depth > 0 || kind === "string";
        depth += Number(text === "(");
        return isInner ? "_".repeat(text.length) : text;
    }).join("");
}

/** @type {(stats: {lines: string, rest: string}, caret: number, range: Range) => Promise<object>} `rest` ends at the caret */
async function inStats({lines, rest}, caret, range) {
    const [typed] = /[\w.]*$/.exec(rest), head = rest.slice(0, rest.length - typed.length), outer = masked(head);
    const offer = (list) => ({from: caret - typed.length, list: matching(list, typed.replaceAll(".", "_"))});
    const words = (texts) => texts.map((text) => ({text}));
    const fields = async () => (await searchNames(lines, range)).map((text) => ({text, hint: "field"}));
    if (/\|\s*$/.test(outer)) return offer(resultStages);
    if (/\|\s*compare\s+$/.test(outer)) return offer(words(["1d", "1w"]));
    if (/\b(sort|filter|where|and|or)\s+$/.test(outer)) {
        const clause = await loadClause(`| stats ${head.slice(0, outer.indexOf("|"))}`).catch(() => null);
        return offer(words(clause?.names ?? []));
    }
    if (outer.includes("|")) return null;
    if (/\bis:$/.test(head)) return offer(classes.map(({text, hint}) => ({text, hint})));
    if (/\b(time|bin)\($/.test(head)) return offer(words(ranges.slice(1)));
    if (/\w\s*\($/.test(head)) return offer(await fields());
    if (/\bby\s+(.*,\s*)?$/.test(outer)) return offer([...groupings, ...await fields()]);
    if (/(^|[-,+*/(])\s*$/.test(outer)) return offer(await measuresAfter(lines, head));
    return /\s$/.test(outer) && !/\bby\b|\bas\s+$/.test(outer) ? offer(afterMeasure) : null;
}
