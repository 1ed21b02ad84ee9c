// The log query inside a metric query.
import { parse, quote, tokens, unquote, without, withStage } from "./query.js";

/**
 * The lines that a metric query, or one of its series, is about. Omits filters that pass every line.
 * @param {string} text
 * @param {Record<string, string>} labels
 */
export function linesOf(text, labels = {}) {
    const list = tokens(text).filter(({ kind }) => kind !== "space");
    const first = list.findIndex(({ text }) => text === "{");
    if (first < 0) return null;
    const bracket = list.findIndex(({ text }, at) => at > first && text === "[");
    let depth = 0;
    const last = list.findIndex(({ text }, at) => {
        if (at <= first) return false;
        depth += Number(text === "(") - Number(text === ")");
        return depth < 0 || text === "[" || (text === "|" && list[at + 1]?.text === "unwrap");
    });
    let query = text.slice(list[first].start, list[(last < 0 ? list.length : last) - 1].end);
    /** @type {{start: number, end: number}[]} */
    const stages = parse(query).stages;
    for (const stage of stages.reverse()) {
        if (
            /^(\|\s*\w+\s*=~\s*"\.\*"|\|~\s*["`]\(\?i\)["`])$/.test(
                query.slice(stage.start, stage.end),
            )
        )
            query = without(query, stage);
    }
    // What label_replace and label_join write is not in the lines.
    const written = /label_(replace|join)/.test(text)
        ? list
              .filter(({ kind }, at) => kind === "string" && list[at - 1].text === ",")
              .map(({ text }) => unquote(text))
        : [];
    for (const [name, value] of Object.entries(labels))
        if (!written.includes(name)) query = withStage(query, `| ${name}=${quote(value)}`);
    const [, range = "", offset = ""] =
        bracket < 0
            ? []
            : (/^\[\s*([^\]\s]*)\s*\](?:\s*offset\s+(\w+))?/.exec(
                  text.slice(list[bracket].start),
              ) ?? []);
    return { query, range, offset };
}
