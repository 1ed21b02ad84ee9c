// Plain search: the server translates it to LogQL, and clicks add terms to it.
import {send} from "../common/api.js";
import {dropErrors, isPlain, parse, unquote} from "./query.js";
import {levelClass} from "../common/text.js";

/**
 * @typedef {{kind: "text" | "condition" | "id" | "stages", text: string, grouped?: string, start: number, without: string, words?: string[]}} Term
 *     `without` is the search without it, and `words` are those to highlight
 * @typedef {{cause: string, message: string, suggestions: string[], start: string | null, end: string | null}} Diagnosis
 * @typedef {{text: string, plain: boolean, query: string, terms: Term[], warnings?: string[], limit?: number, order?: string, columns?: string[], diagnosis?: Diagnosis}} Translation `text` is what was typed, and `query` its LogQL
 */

/**
 * @param {string} text plain search or LogQL
 * @param {{from: bigint, to: bigint}} range only a diagnosis depends on it
 * @param {{isID?: boolean, signal?: AbortSignal, fields?: string, diagnose?: boolean}} [options] `isID`: the text is a trace or request ID,
 *     whatever it looks like; `diagnose`: explains an empty result
 * @returns {Promise<Translation>}
 */
export async function translate(text, {from, to}, {isID, signal, fields, diagnose} = {}) {
    if (!isID && !diagnose && !isPlain(text)) return {text, plain: false, query: text, terms: []};
    const form = {[isID ? "id" : "query"]: text, start: from, end: to, fields, diagnose};
    return {...await (await send("sigyn/api/v1/translate", {form, signal})).json(), text};
}

/** @param {Translation} search a row always has its level and line */
export const columnsOf = ({columns}) => columns?.filter((name) => name !== "__line__" && name !== "detected_level");

/** @param {string} text */
export const phrase = (text) => `"${text.replace(/[\\"]/g, "\\$&")}"`;

const termNames = new Map([["service_name", "service"], ["detected_level", "level"], ["service", "@service"], ["level", "@level"]]);
/** @param {string} name of a label or field; returns the one that searches and the UI have for it */
export const termName = (name) => termNames.get(name) ?? name;

/**
 * The term for a line filter or label filter; null if plain search has none that means the same.
 * @param {string} stage
 */
function termFor(stage) {
    const element = /^\| search (not )?field\("(\w+)"\)=("(?:[^"\\]|\\[\\"])*")$/.exec(stage);
    if (element) return `${element[1] ? "-" : ""}${termName(element[2])}==${element[3]}`;
    const levels = /^\| detected_level(=|=~|!=|!~)"(\w*)[\w|]*"( or detected_level="\w*")*$/.exec(stage);
    if (levels) return `${levels[1][0] === "!" ? "-" : ""}level=="${levelClass(levels[2])}"`;
    const [, lineOp, name, fieldOp, quoted] = /^(?:([|!]=) |\| (\w+)(!?=))("(?:[^"\\]|\\[\\"])*")$/.exec(stage) ?? [];
    if (!quoted) return /^\| (?!level |service )\w+ [<>]=? ?[\d.]+[a-z]*$/.test(stage) ? stage.slice(2).replaceAll(" ", "") : null;
    const sign = (lineOp ?? fieldOp) === "!=" ? "-" : "";
    return `${sign}${name ? `${termName(name)}==` : ""}${phrase(unquote(quoted))}`;
}

/** @param {string} query */
function partsOf(query) {
    const {matchers, stages} = parse(query);
    return {
        matchers: matchers.map(({name, start, end}) => ({name, stage: `| ${query.slice(start, end)}`})),
        stages: stages.map(({start, end}) => query.slice(start, end)),
    };
}

/**
 * What to type for `narrowed`, which a click has derived from the LogQL of a search: the same search with more terms if it only adds filters,
 * or else `narrowed` itself.
 * @param {Translation} search
 * @param {string} narrowed
 */
export function refined({text, plain, query, terms}, narrowed) {
    if (narrowed === query) return text;
    if (!plain || !parse(narrowed).isLog) return narrowed;
    const before = partsOf(query), after = partsOf(narrowed);
    const keepsAll = before.stages.every((stage) => after.stages.includes(stage)) && before.matchers.every(({name}) => after.matchers.some((other) => other.name === name));
    const added = [
        ...after.matchers.filter(({stage}) => !before.matchers.some((other) => other.stage === stage)).map(({stage}) => stage),
        // The translation extracts the fields that a search names.
        ...after.stages.filter((stage) => !before.stages.includes(stage) && !["| json", "| logfmt", "| autoparse", dropErrors].includes(stage)),
    ];
    if (!keepsAll) return narrowed;
    // Terms go before the stages, unless those make the fields or choose among the lines.
    const stages = terms.filter(({kind}) => kind === "stages"), end = stages[0]?.start ?? text.length;
    const others = added.filter((stage) => !termFor(stage));
    const canPrecede = parse(["{}", ...stages.map(({text}) => text), ...others].join(" ")).stages
        .every(({op}) => ["sort", "headline", "|>", "!>"].includes(op));
    const parts = canPrecede ? [text.slice(0, end).trim(), ...added.map(termFor), text.slice(end), ...others] : [text, ...added];
    const result = parts.filter((part) => part && part !== "*").join(" ");
    return isPlain(result) ? result : narrowed;
}
