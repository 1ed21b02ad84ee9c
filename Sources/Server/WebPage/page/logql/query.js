// Derives the queries for counts, sorted pages and charts from the LogQL that the server has returned for a search.

const word = /[A-Za-z_][A-Za-z0-9_]*/y;
const space = /(?:\s|#[^\n]*)*/y;
const numeric = /[0-9][0-9a-zA-Z.]*/y;
const signs = ["|=", "|~", "|>", "!=", "!~", "!>", "=~", "==", ">=", "<=", "{", "}", "(", ")", "[", "]", ",", "=", "<", ">", "|", "+", "-", "*", "/", "%", "^"];

/// `{kind, start, end, text}`: kind is space, word, string, number or sign; "?" for what is none, such as a string without its end.
export function tokens(text) {
    const list = [];
    let at = 0;
    const match = (pattern) => {
        pattern.lastIndex = at;
        const found = pattern.exec(text)?.[0] ?? "";
        return found.length;
    };
    while (at < text.length) {
        let kind, length;
        if ((length = match(space))) kind = "space";
        else if ((length = match(word))) kind = "word";
        else if ((length = match(numeric))) kind = "number";
        else if (text[at] === '"' || text[at] === "`") {
            let end = at + 1;
            while (end < text.length && text[end] !== text[at]) end += text[at] === '"' && text[end] === "\\" ? 2 : 1;
            kind = end < text.length ? "string" : "?";
            length = Math.min(end + 1, text.length) - at;
        } else {
            const sign = signs.find((sign) => text.startsWith(sign, at));
            kind = sign ? "sign" : "?";
            length = sign?.length ?? 1;
        }
        list.push({kind, start: at, end: at + length, text: text.slice(at, at + length)});
        at += length;
    }
    return list;
}

/// The text that a string of LogQL stands for.
export function unquote(text) {
    if (text[0] === "`") return text.slice(1, -1);
    return text.slice(1, -1).replace(/\\(x[0-9a-f]{2}|u[0-9a-f]{4}|U[0-9a-f]{8}|[0-7]{3}|.)/gi, (_, code) => {
        const simple = {n: "\n", t: "\t", r: "\r", a: "\u0007", b: "\b", f: "\f", v: "\v"}[code];
        if (simple) return simple;
        if (/^[xuU]./.test(code)) return String.fromCodePoint(Math.min(parseInt(code.slice(1), 16), 0x10ffff));
        return /^[0-7]{3}$/.test(code) ? String.fromCharCode(parseInt(code, 8)) : code;
    });
}

/// A string of LogQL for any text; what an editor cannot show is written by its number.
export function quote(text) {
    return `"${text.replace(/[\\"]/g, "\\$&").replace(/\n/g, "\\n").replace(/\t/g, "\\t").replace(/\r/g, "\\r")
        .replace(/[\u0000-\u001f\u007f\u200b-\u200f\u2028-\u202e\u2060-\u2069\ufeff]/g, (c) => `\\u${c.charCodeAt(0).toString(16).padStart(4, "0")}`)}"`;
}

/// A log query taken apart.
///
/// - Returns: `{isLog, selector: {start, end}, matchers, stages}`; matchers are `{name, op, value, start, end}`, stages `{op, words, start, end}` with
///   the sign or name they begin with. `isLog` is false for metric queries, and for what has no whole selector.
export function parse(text) {
    const list = tokens(text).filter((token) => token.kind !== "space");
    const result = {isLog: false, isMetric: list.length > 0 && list[0].text !== "{", selector: null, matchers: [], stages: []};
    if (list[0]?.text !== "{") return result;
    let at = 1;
    while (at < list.length && list[at].text !== "}") {
        const [name, op, value] = list.slice(at, at + 3);
        if (value?.kind !== "string") return result;
        result.matchers.push({name: name.text, op: op.text, value: unquote(value.text), start: name.start, end: value.end});
        at += 3;
        if (list[at]?.text === ",") at++;
    }
    if (at >= list.length) return result;
    result.selector = {start: list[0].start, end: list[at].end};
    result.isLog = true;
    let stage = null, depth = 0;
    for (const token of list.slice(at + 1)) {
        const begins = ["|=", "|~", "|>", "!>", "|"].includes(token.text) || (["!=", "!~"].includes(token.text) && (isLineFilter(list, token) || isFieldList(stage)));
        if (token.kind === "sign" && depth === 0 && begins) {
            stage = {op: token.text, start: token.start, end: token.end, words: []};
            result.stages.push(stage);
            continue;
        }
        if (token.text === "(") depth++;
        if (token.text === ")") depth--;
        if (!stage) return {...result, isLog: false};
        stage.words.push(token);
        stage.end = token.end;
    }
    for (const stage of result.stages) {
        if (stage.op === "|") stage.op = stage.words[0]?.text ?? "|";
    }
    return result;
}

/// `!=` is a line filter, unless a name stands before it, as in `| status != 200`.
function isLineFilter(list, token) {
    const before = list[list.indexOf(token) - 1];
    const earlier = list[list.indexOf(token) - 2]?.text;
    return before?.kind !== "word" || earlier === "|" && parsers.includes(before.text) || before.text === "__error_details__";
}

/// `| sort a` and `| distinct a`; without a field after them, these words are names of labels.
const isFieldList = (stage) => ["sort", "distinct"].includes(stage?.words[0]?.text) && stage.words[1]?.kind === "word";

/// The stages whose result depends on the whole range: `{sort, distinct, subquery}`, each undefined if the query has none.
export function wholeRangeStages(text) {
    const {stages} = parse(text), lists = stages.filter(isFieldList);
    return {
        sort: lists.find(({op}) => op === "sort"), distinct: lists.find(({op}) => op === "distinct"),
        subquery: stages.find(({words}) => words[1]?.text === "in" && words[2]?.text === "("),
    };
}

/// The same lines in the order of time. A sort before `distinct` decides which lines are kept, so it stays.
export function withoutSort(text) {
    const {sort, distinct} = wholeRangeStages(text);
    return sort && !(distinct?.start > sort.start) ? without(text, sort) : text;
}

const parsers = ["json", "logfmt", "autoparse", "unpack", "pattern", "regexp", "decolorize"];

/// Without one of its stages, and without the space before it.
export const without = (text, {start, end}) => text.slice(0, start).trimEnd() + text.slice(end);

/// One more stage: line filters behind those at the front, where they cost least, all else at the end.
export function withStage(text, stage) {
    const {isLog, selector, stages} = parse(text);
    if (!isLog) return text;
    let end = selector.end;
    const isFilter = /^[|!][=~>]/.test(stage);
    const changesLine = stages.some(({op}) => ["line_format", "unpack", "decolorize"].includes(op));
    for (const {op, end: stageEnd} of stages) {
        if (isFilter && !changesLine && !/^[|!][=~>]$/.test(op)) break;
        end = stageEnd;
    }
    if (sinceLineChange(stages).some((other) => text.slice(other.start, other.end) === stage)) return text;
    return joined(text.slice(0, end), ` ${stage}${text.slice(end)}`);
}

/**
 * Joins stages. Directly after `errors` or `outcomes`, `!= "text"` would be a label filter.
 * @type {(before: string, after: string) => string}
 */
export const joined = (before, after) =>
    before + (/(errors|outcomes)$/.test(before) && /^\s*![=~]/.test(after) ? ' |= ""' : "") + after;

/// The stages that see the line as it is shown.
const sinceLineChange = (stages) => stages.slice(stages.findLastIndex(({op}) => ["line_format", "unpack", "keep"].includes(op)) + 1);

/// With those of the sources that are parsers, unless the query has them. `json ip="req.ip"` extracts only one field, so it does not count.
export function withParsers(text, sources) {
    const isAny = sources.includes("autoparse") || sinceLineChange(parse(text).stages).some(({op}) => op === "autoparse");
    const names = isAny ? ["autoparse"] : ["json", "logfmt"].filter((name) => sources.includes(name));
    return [...names, ...sources.filter((name) => name.startsWith("regexp "))].reduce((query, name) => withStage(query, `| ${name}`), text);
}
/// The sources for a field that no loaded line has.
export const anyParser = ["autoparse"];
export const dropErrors = "| drop __error__, __error_details__";

export const escapeRegex = (text) => text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");

/// The selector for all streams, from the names of their labels.
export const everything = (names) => `{${["service_name", "job", "app"].find((name) => names.includes(name)) ?? names[0] ?? "service_name"}=~".+"}`;

/// Fills in Grafana's `$__auto`, `$__interval` and `$__range`; each is seconds or a duration.
export function withIntervals(text, step, range) {
    const duration = (value) => (typeof value === "string" ? value : `${Math.max(1, Math.round(value * 1000))}ms`);
    return text.replace(/\[\s*\$__(auto|interval|rate_interval|range)\s*\]/g, (_, name) => `[${duration(name === "range" ? range : step)}]`);
}

export const selectorOf = (text) => { const {selector} = parse(text); return selector ? text.slice(selector.start, selector.end) : ""; };

/// Counts of a log query's lines. Its lines that a parser cannot read count too; the line feed ends a comment.
export function counting(text, range, offset = "") {
    const hasParser = parse(text).stages.some(({op}) => !/^[|!]/.test(op));
    return `count_over_time(${text}${hasParser ? "\n| drop __error__, __error_details__" : ""}\n[${range}]${offset})`;
}

/// A name as the parsers of the server make it of the keys of nested objects.
export const fieldName = (path) => path.join("_").replace(/[^A-Za-z0-9_]/g, "_").replace(/^(?=[0-9])/, "_");
