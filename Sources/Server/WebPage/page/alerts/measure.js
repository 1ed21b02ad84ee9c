// The inputs of the alert dialog that say what is measured: the search, its measure and its groups.
import { Refusal } from "../common/api.js";
import {
    clauseText,
    errorRate,
    isErrorRate,
    parseClause,
    splitStats,
    withStats,
    withErrorRate,
} from "../stats/clause.js";
import { el } from "../common/dom.js";
import { translate } from "../logql/plain.js";
import { parse } from "../logql/query.js";
import { loadStats } from "../stats/result.js";
import { range } from "../common/state.js";
import { second } from "../common/time.js";

/** @typedef {import("./rule.js").Subject & {warnings?: string[]}} Subject */
/** @typedef {import("../stats/result.js").Stats} Stats */

const day = 86_400n * second;
const unknownUnit =
    "No matching line with a value was found, so the unit is unknown " +
    "and the alert may never fire. Select a range with such lines.";
const noLines = "No matching line was found. Select a range with such lines to check the fields.";
const constantRatio =
    "The ratio is 100% in every group. " +
    "If the search selects only failures, move that condition into count(…).";

/** @param {string} measure */
function titleOf(measure) {
    if (isErrorRate(measure)) return "Error rate";
    return measure === "count()" ? "Number of lines" : measure;
}

/** @type {(stats: Stats, index: number) => (number | null)[]} */
const valuesOf = ({ lines, rows }, index) =>
    lines ? rows.map(({ values }) => values[index]).filter((value) => value !== null) : [];

/**
 * The server takes units and hidden fields from the lines, so the range grows until the measure has
 * values.
 * @type {(text: string, index: number) => Promise<Stats>}
 */
async function loadWithValues(text, index) {
    const { from, to } = range();
    let stats = await loadStats(text, { from, to, alert: true });
    for (const start of [to - day, to - 7n * day]) {
        if (start >= from || valuesOf(stats, index).length) continue;
        try {
            stats = await loadStats(text, { from: start, to, alert: true });
        } catch (error) {
            // Limits may forbid the longer range.
            if (error instanceof Refusal) break;
            throw error;
        }
    }
    return stats;
}

/**
 * @type {(stats: Stats, index: number, search: {hasStats: boolean, hasFilters: boolean}) =>
 *     string[]}
 */
function warningsOf(stats, index, { hasStats, hasFilters }) {
    const { unit, series } = stats.measures[index];
    const values = valuesOf(stats, index);
    const mayBeFiltered = stats.lines > 0 && hasFilters;
    const lacksUnit = series?.includes("| unwrap ") && !values.length;
    const isAlwaysOne = values.length > 0 && values.every((value) => value === 1);
    const warnings = [...stats.warnings];
    if (lacksUnit && !mayBeFiltered) warnings.push(unknownUnit);
    else if (hasStats && !stats.lines) warnings.push(noLines);
    if (unit === "percentunit" && isAlwaysOne) warnings.push(constantRatio);
    return warnings;
}

/** @type {(search: string, measure: string, names: string[]) => Promise<Subject>} */
async function resolve(search, measure, names) {
    const hasStats = Boolean(splitStats(search));
    if (!hasStats) {
        const { query } = await translate(search, range());
        if (!names.length || parse(query).isMetric) return { search, query, groups: [] };
    }
    const clause = parseClause(
        hasStats ? search : withStats(search, `count() by ${names.join(", ")}`),
    );
    const index = clause.measures.indexOf(measure);
    const stats = await loadWithValues(clauseText({ ...clause, time: "" }), index);
    const { name, unit, additive, series, denominator } = stats.measures[index];
    if (!series) {
        throw new Error(
            "An alert cannot group by buckets: remove bucket(…), " +
                "and measure a percentile or a count such as count(took>1s).",
        );
    }
    const hasFilters = clause.filters.length > 0;
    const isSum = additive && !hasFilters;
    return {
        warnings: warningsOf(stats, index, { hasStats, hasFilters }),
        search,
        series,
        denominator,
        query: stats.logql,
        groups: stats.by.map(({ name }) => ({ name, sources: [] })),
        measure: hasStats ? { text: measure, name, unit, isSum } : undefined,
    };
}

/**
 * @param {string} search a histogram has no value to compare,
 *     so it becomes a percentile of its field
 */
function withoutBuckets(search) {
    const clause = parseClause(search);
    const bucket = clause.groups
        .map((group) => /^(?:bucket|bin)\s*\(\s*([^\s,)]+)/i.exec(group))
        .find(Boolean);
    if (!bucket) return search;
    const groups = clause.groups.filter((group) => group !== bucket.input);
    return clauseText({
        ...clause,
        groups,
        measures: [`p95(${bucket[1]})`],
        filters: [],
        compares: [],
        sort: "",
    });
}

export class MeasureInputs {
    /** @type {Map<string, Subject>} */
    #resolved = new Map();
    #offers;
    /** The search for lines before and after the error rate took terms from it. */
    #moved = { before: "", after: "" };

    /**
     * @param {Subject} first
     * @param {string[]} numericFields
     */
    constructor(first, numericFields) {
        const rows = Math.min(6, Math.floor(first.search.length / 80) + 2);
        this.#offers = ["count()", errorRate, ...numericFields.map((name) => `p95(${name})`)];
        this.search = el(
            "textarea",
            { rows, spellcheck: "false", placeholder: "all lines", oninput: () => this.#read() },
            withoutBuckets(first.search),
        );
        this.measure = el("select", { oninput: () => this.#chooseMeasure() });
        this.grouping = el("input", {
            value: first.groups.map(({ name }) => name).join(", "),
            placeholder: "service, path",
            list: "group-names",
            spellcheck: "false",
            autocomplete: "off",
            oninput: () => splitStats(this.search.value) && this.#write(),
        });
        this.#read(first.measure?.text);
        // Units depend on the stored logs, so choices that are not edited keep their LogQL.
        const { search, query, groups, series, denominator, measure } = first;
        if (series || !splitStats(search)) {
            this.#resolved.set(this.#key, { search, query, groups, series, denominator, measure });
        }
    }

    /** @returns {string[]} */
    get #names() {
        return [...new Set(this.grouping.value.match(/[^\s,(]+(\([^)]*\))?/g))];
    }

    get #key() {
        return JSON.stringify([this.search.value.trim(), this.measure.value, this.#names]);
    }

    /** Shows the measures and groups of the search. */
    #read(chosen = this.measure.value) {
        const { measures, groups } = parseClause(this.search.value);
        const typedRate = measures.find(isErrorRate) ?? errorRate;
        const offers = this.#offers.map((offer) => (offer === errorRate ? typedRate : offer));
        const choices = [...new Set([...offers, ...measures])];
        const options = choices.map((value) => el("option", { value }, titleOf(value)));
        this.measure.replaceChildren(...options);
        this.measure.value = measures.includes(chosen) ? chosen : measures[0];
        if (splitStats(this.search.value)) this.grouping.value = groups.join(", ");
    }

    /** @param {Partial<import("../stats/clause.js").Clause>} [changes] */
    #write(changes) {
        this.search.value = clauseText({
            ...parseClause(this.search.value),
            groups: this.#names,
            sort: "",
            ...changes,
        });
    }

    #chooseMeasure() {
        const typed = parseClause(this.search.value);
        const chosen = this.measure.value;
        if (typed.measures.includes(chosen)) return;
        const before = typed.lines === this.#moved.after ? this.#moved.before : typed.lines;
        const { lines, measures } =
            chosen === errorRate
                ? withErrorRate({ ...typed, lines: before, measures: [] })
                : { lines: before, measures: [chosen] };
        this.#moved = { before, after: lines };
        if (chosen === errorRate) this.grouping.value ||= "service";
        this.#write({ lines, measures, filters: [] });
        this.#read();
    }

    async subject() {
        const key = this.#key;
        const subject =
            this.#resolved.get(key) ??
            (await resolve(this.search.value.trim(), this.measure.value, this.#names));
        this.#resolved.set(key, subject);
        return subject;
    }
}
