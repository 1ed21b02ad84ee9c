// The inputs of the alert dialog that say what is measured: the search, its measure and its groups.
import {clauseText, errorRate, parseClause, splitStats, withStats} from "../stats/clause.js";
import {el} from "../common/dom.js";
import {translate} from "../logql/plain.js";
import {parse} from "../logql/query.js";
import {loadStats} from "../stats/result.js";
import {range} from "../common/state.js";

/** @typedef {import("./rule.js").Subject & {warnings?: string[]}} Subject */

const titles = new Map([["count()", "Number of lines"], [errorRate, "Error rate"]]);

/** @type {(search: string, measure: string, names: string[]) => Promise<Subject>} */
async function resolve(search, measure, names) {
    const hasStats = Boolean(splitStats(search));
    if (!hasStats) {
        const {query} = await translate(search, range());
        if (!names.length || parse(query).isMetric) return {search, query, groups: []};
    }
    const clause = parseClause(hasStats ? search : withStats(search, `count() by ${names.join(", ")}`));
    const stats = await loadStats(clauseText({...clause, time: ""}), {...range(), alert: true});
    const {name, unit, additive, series, denominator} = stats.measures[clause.measures.indexOf(measure)];
    if (!series) throw new Error("An alert cannot group by buckets: remove bucket(…), and measure a percentile or a count such as count(took>1s).");
    return {
        search, series, denominator,
        query: stats.logql,
        groups: stats.by.map(({name}) => ({name, sources: []})),
        measure: hasStats ? {text: measure, name, unit, isSum: additive && !clause.filters.length} : undefined,
        warnings: stats.lines || !hasStats ? stats.warnings : ["No line matches in the selected range, so the units of fields are unknown."],
    };
}

export class MeasureInputs {
    /** @type {Map<string, Subject>} */
    #resolved = new Map();
    #offers;

    /**
     * @param {Subject} first
     * @param {string[]} numericFields
     */
    constructor(first, numericFields) {
        const rows = Math.min(6, Math.floor(first.search.length / 80) + 2);
        this.#offers = [...titles.keys(), ...numericFields.map((name) => `p95(${name})`)];
        this.search = el("textarea", {rows, spellcheck: "false", placeholder: "all lines", oninput: () => this.#read()}, first.search);
        this.measure = el("select", {oninput: () => this.#chooseMeasure()});
        this.grouping = el("input", {
            value: first.groups.map(({name}) => name).join(", "), placeholder: "service, path", list: "group-names",
            spellcheck: "false", autocomplete: "off", oninput: () => splitStats(this.search.value) && this.#write(),
        });
        this.#read(first.measure?.text);
        // Units depend on the stored logs, so choices that are not edited keep their LogQL.
        const {search, query, groups, series, denominator, measure} = first;
        if (series || !splitStats(search)) this.#resolved.set(this.#key, {search, query, groups, series, denominator, measure});
    }

    /** @returns {string[]} */
    get #names() { return [...new Set(this.grouping.value.match(/[^\s,(]+(\([^)]*\))?/g))]; }

    get #key() { return JSON.stringify([this.search.value.trim(), this.measure.value, this.#names]); }

    /** Shows the measures and groups of the search. */
    #read(chosen = this.measure.value) {
        const {measures, groups} = parseClause(this.search.value);
        this.measure.replaceChildren(...[...new Set([...measures, ...this.#offers])].map((value) =>
            el("option", {value}, titles.get(value) ?? value)));
        this.measure.value = measures.includes(chosen) ? chosen : measures[0];
        if (splitStats(this.search.value)) this.grouping.value = groups.join(", ");
    }

    /** @param {Partial<import("../stats/clause.js").Clause>} [changes] */
    #write(changes) {
        this.search.value = clauseText({...parseClause(this.search.value), groups: this.#names, sort: "", ...changes});
    }

    #chooseMeasure() {
        if (parseClause(this.search.value).measures.includes(this.measure.value)) return;
        if (this.measure.value === errorRate) this.grouping.value ||= "service";
        this.#write({measures: [this.measure.value], filters: []});
    }

    async subject() {
        const key = this.#key;
        const subject = this.#resolved.get(key) ?? await resolve(this.search.value.trim(), this.measure.value, this.#names);
        this.#resolved.set(key, subject);
        return subject;
    }
}
