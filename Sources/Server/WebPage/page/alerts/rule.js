// Translates between the choices of the alert dialog and a rule.
import {counting, parse, tokens, withIntervals, withParsers} from "../logql/query.js";

/**
 * @typedef {import("./api.js").Labels} Labels
 * @typedef {{search: string, query: string, groups: import("../logql/counts.js").Field[], series?: string, denominator?: string,
 *     measure?: {text: string, name: string, unit: string, isSum: boolean}}} Subject
 *     `search` is what was typed, and `query` its LogQL; `series` and `denominator` are the LogQL of a measure of `stats`
 * @typedef {Subject & {window: string, op: string, threshold: number, minimum?: number, isComplete?: boolean}} Condition
 *     `minimum` applies to the denominator; `isComplete`: the query is the whole rule
 * @typedef {{type?: string, name: string, for: string, keepFiringFor?: string, labels?: Labels, annotations?: Labels, maxLateness?: string}} Details
 */

const comparison = /^([<>]=?|[=!]=)$/;
export const defaults = {window: "5m", groups: [], op: ">", threshold: 0, minimum: 20};

/** @param {string} query its tokens outside of all parentheses */
function outerTokens(query) {
    let depth = 0;
    return tokens(query).filter(({text}) => {
        depth += Number(text === "(") - Number(text === ")");
        return !depth;
    });
}

/** @param {Condition} condition whether it needs no threshold */
export const isFixed = ({query, isComplete}) => parse(query).isMetric && (isComplete || outerTokens(query).some(({text}) => comparison.test(text)));

/** @param {Subject} subject whether its value is a number of lines */
export const isCount = ({query, measure}) => !measure && !parse(query).isMetric;

/** @param {Condition} condition what follows a ratio, so that it has no value with too few lines */
export const guard = ({denominator, minimum, window}) =>
    (denominator && minimum ? ` and ${withIntervals(denominator, window, window)} >= ${minimum}` : "");

/** @param {Condition} condition the value that is compared with the threshold */
export function valueExpression({query, window, groups, op, series, measure}) {
    if (series) {
        const needsZero = op === "<" && measure?.isSum && !groups.length;
        return withIntervals(needsZero ? `(${series} or vector(0))` : series, window, window);
    }
    // A line feed ends a comment.
    const gap = query.includes("#") ? "\n" : " ";
    if (parse(query).isMetric) return `(${withIntervals(query, window, window)}${gap === " " ? "" : gap})`;
    const count = counting(withParsers(query, groups.flatMap(({sources}) => sources)), window).replace(/\n/g, gap);
    // Rules of earlier releases have groups without `series`.
    if (groups.length) return `sum by (${groups.map(({name}) => name).join(", ")}) (${count})`;
    // Without any line, a count has no series, and "<" would never fire.
    return op === "<" ? `(sum(${count}) or vector(0))` : `sum(${count})`;
}

/** @param {Condition} condition */
export function expression(condition) {
    const {query, window, op, threshold} = condition;
    return isFixed(condition) ? withIntervals(query, window, window) : `${valueExpression(condition)} ${op} ${threshold}${guard(condition)}`;
}

/**
 * The choices that the rule was saved with. Of a rule that was written by hand, a final comparison with a number becomes the threshold.
 * @param {import("./api.js").Rule} rule
 * @returns {Condition}
 */
export function conditionOf({type, expr, source}) {
    try {
        if (typeof source.search === "string" && expression(source) === expr) return source;
    } catch { /* no source, or one of another client */ }
    const operators = outerTokens(expr).filter(({text}) => comparison.test(text) || /^(and|or|unless)$/i.test(text));
    const [last] = operators, rest = last ? expr.slice(last.end).trim() : "";
    const query = expr.slice(0, last?.start).trim();
    const hasThreshold = type === "alert" && operators.length === 1 && comparison.test(last.text) && /^-?\d+(\.\d+)?$/.test(rest) && parse(query).isMetric;
    return hasThreshold ? {...defaults, search: query, query, op: last.text, threshold: Number(rest)} : {...defaults, search: expr, query: expr, isComplete: true};
}

/**
 * A rule group with one rule, as JSON, which is also YAML.
 * @param {string} expr
 * @param {Details} details
 */
export function ruleGroup(expr, {type = "alert", name, for: pending, keepFiringFor, labels, annotations, maxLateness}) {
    const rule = type === "record" ? {record: name, expr, labels} : {alert: name, expr, for: pending, keep_firing_for: keepFiringFor, labels, annotations};
    return JSON.stringify({name, max_lateness: maxLateness, rules: [rule]});
}
