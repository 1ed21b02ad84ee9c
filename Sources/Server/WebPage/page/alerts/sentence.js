// The sentence of the alert dialog: "Alert when MEASURE of SEARCH is above LIMIT within WINDOW".
import { button, el } from "../common/dom.js";
import { unitOf } from "../fields/fields.js";
import { termName } from "../logql/plain.js";
import { aroundStats, looksLikeLogQL, looksLikeMetric } from "../editor/syntax.js";
import { interpret } from "./backtest.js";
import { isCount } from "./curve.js";
import { input, inputRow, select } from "./options.js";
import { durationText } from "./words.js";

/**
 * @typedef {import("./api.js").Condition} Condition
 * @typedef {import("./api.js").Meaning} Meaning
 * @typedef {{name: string, values: Map<string, number>}} Field
 */

/** The server expands them, and moves the terms that select failures out of the search. */
const rates = ["error_rate", "failure_rate"];
/** One failure in two requests is no outage. */
const ratioLinesMin = "20";
const nameLengthMax = 60;
const bareNumber = /^[\d.]+$/;

/** @param {string} measure */
const rateOf = (measure) => rates.find((rate) => rate === measure.split(" as ").at(-1));

/** @param {string} measure */
function titleOf(measure) {
    const rate = rateOf(measure);
    if (rate) return `the ${rate.replace("_", " ")}`;
    return measure === "count()" ? "the number of lines" : measure;
}

/** @param {number} ratio loses the error of binary fractions */
const percentage = (ratio) => `${Number((ratio * 100).toPrecision(15))}%`;

export class Sentence {
    /** The search before and after the error rate took terms from it. */
    #moved = { before: "", after: "" };
    /** Once the user has chosen one, suggestions leave it alone. */
    #isChosen = { threshold: false, minimum: false };
    #offers;
    hint = el("p", { class: "hint" });

    /**
     * @param {Condition} first
     * @param {{fields: Field[], measures: string[], saved?: Meaning}} context
     */
    constructor(first, { fields, measures, saved }) {
        const numeric = fields.filter((field) => unitOf(field) && field.name !== "time");
        const percentiles = numeric.map(({ name }) => `p95(${termName(name)})`);
        this.#offers = ["count()", ...rates, ...measures, ...percentiles];
        this.first = first;
        this.search = el(
            "textarea",
            {
                "aria-label": "Search",
                rows: 1 + Math.floor(first.search.length / 50),
                placeholder: "all logs",
                spellcheck: "false",
                autocapitalize: "off",
            },
            first.search,
        );
        this.measure = el("select", {
            "aria-label": "Measure",
            oninput: () => this.#chooseMeasure(),
        });
        this.direction = select(["above", "below"], first.below ? "below" : "above", String, {
            "aria-label": "Comparison",
        });
        this.threshold = input(first.above ?? first.below, "…", {
            "aria-label": "Threshold",
            class: "limit",
        });
        this.window = select(["1m", "5m", "15m", "1h", "1d"], first.window ?? "5m", durationText, {
            "aria-label": "Window",
        });
        this.groups = input(first.by?.join(", "), "(all together)", {
            "aria-label": "For each",
            list: "group-names",
        });
        this.formula = input(first.measure ?? "count()", "count()");
        this.filter = input(first.filter, "count(is:error) >= 5");
        this.minimum = input(first.min_count, "none", { inputmode: "numeric" });
        this.unusual = select(
            ["always", "only if unusual"],
            first.unusual ? "only if unusual" : "always",
            String,
        );
        this.parts = {
            measure: el("span", {}, this.measure),
            search: el("span", { class: "of" }, el("span", {}, "in"), this.search),
            limit: el("span", {}, "is", this.direction, this.threshold),
            window: el("span", {}, "within", this.window),
            groups: el("span", { class: "each" }, "for each", this.groups),
        };
        const names = fields.map(({ name }) => el("option", { value: termName(name) }));
        this.box = el(
            "div",
            { class: "sentence" },
            "Alert when",
            Object.values(this.parts),
            el("datalist", { id: "group-names" }, names),
        );
        this.detailRow = inputRow({
            Formula: this.formula,
            "Only if": this.filter,
            "Minimum lines": this.minimum,
            Applies: this.unusual,
        });
        this.#begin(saved);
    }

    /** @param {Meaning} [saved] */
    #begin(saved) {
        const { threshold, minimum } = this;
        if (saved?.unit === "percentunit" && bareNumber.test(threshold.value)) {
            threshold.value = percentage(Number(threshold.value));
        }
        this.#isChosen = { threshold: Boolean(threshold.value), minimum: Boolean(saved) };
        threshold.oninput = () => {
            this.#isChosen.threshold = true;
        };
        minimum.oninput = () => {
            this.#isChosen.minimum = true;
        };
        this.#arrange();
    }

    get #isMetric() {
        return looksLikeMetric(this.search.value);
    }

    /** Whether the search itself says what is measured. */
    get #hasOwnMeasure() {
        const text = this.search.value;
        return this.#isMetric || (text !== this.first.search && Boolean(aroundStats(text)));
    }

    #arrange() {
        const { parts } = this;
        const formula = this.formula.value.trim() || "count()";
        const offers = this.#offers.map((offer) =>
            rateOf(offer) && rateOf(offer) === rateOf(formula) ? formula : offer,
        );
        const { options } = select(offers, formula, titleOf);
        this.measure.replaceChildren(...options);
        this.measure.value = formula;
        const unused = [
            parts.measure,
            parts.groups,
            parts.search.firstChild,
            this.formula.parentElement,
            this.filter.parentElement,
        ];
        for (const part of unused) part.hidden = this.#hasOwnMeasure;
        this.detailRow.hidden = this.#isMetric;
        parts.window.hidden = this.#isMetric && !this.search.value.includes("$__");
    }

    #chooseMeasure() {
        const { before, after } = this.#moved;
        if (this.search.value === after) this.search.value = before;
        this.#moved = { before: "", after: "" };
        this.formula.value = this.measure.value;
        if (rates.includes(this.measure.value)) this.groups.value ||= "service";
        // They were in another unit.
        this.#isChosen = { threshold: false, minimum: false };
        this.threshold.value = "";
    }

    /** @type {(threshold: string) => Condition} */
    #condition(threshold) {
        const measuring = {
            measure: this.formula.value,
            by: this.groups.value.replace(/[,\s]+$/, ""),
            filter: this.filter.value,
        };
        const keys = {
            ...(!this.#hasOwnMeasure && measuring),
            min_count: this.#isMetric ? "" : this.minimum.value,
            window: this.window.value,
            [this.direction.value]: threshold,
        };
        const given = Object.entries(keys).filter(([, value]) => value.trim());
        const unusual = this.unusual.value !== "always" && !this.#isMetric;
        return {
            search: this.search.value.trim(),
            ...Object.fromEntries(given),
            ...(unusual && { unusual }),
        };
    }

    /** Changes with every edit. */
    get key() {
        return JSON.stringify(this.#condition(this.threshold.value));
    }

    /** Whether the threshold is still to come from a backtest. */
    get needsSuggestion() {
        return !this.parts.limit.hidden && !this.#hasThreshold;
    }

    get #hasThreshold() {
        return this.#isChosen.threshold && Boolean(this.threshold.value.trim());
    }

    /**
     * Fits the inputs to what the server makes of them, and returns their condition.
     * @param {boolean} isFinal takes a suggested threshold as it is shown
     * @returns {Promise<Condition>}
     */
    async read(isFinal) {
        this.#arrange();
        const { key } = this;
        const { unit, condition } = (await interpret(this.#condition("auto"))).meaning;
        if (key !== this.key) return this.read(isFinal);
        if (rates.includes(this.formula.value) && !this.#hasOwnMeasure) {
            this.#moved = { before: this.search.value, after: condition.search };
            this.search.value = condition.search;
            this.formula.value = condition.measure ?? "";
        }
        const isRatio = unit === "percentunit";
        if (!this.#isChosen.minimum) this.minimum.value = isRatio ? ratioLinesMin : "";
        // A metric query may have its own comparison.
        this.parts.limit.hidden = !(condition.above ?? condition.below) && !this.#hasThreshold;
        if (this.parts.limit.hidden) return this.#condition("");
        if (this.needsSuggestion && !isFinal) return this.#condition("auto");
        const typed = this.threshold.value.replaceAll(" ", "");
        if (!typed) throw new Error("Enter a threshold.");
        return this.#condition(isRatio && bareNumber.test(typed) ? `${typed}%` : typed);
    }

    /** @param {string} text */
    #setThreshold(text) {
        this.threshold.value = text;
        this.threshold.dispatchEvent(new Event("input", { bubbles: true }));
    }

    /** @type {(value: number, meaning: Meaning) => void} takes a height in the chart */
    pick(value, meaning) {
        const { unit } = meaning;
        const isWhole = isCount(meaning) || unit === "bytes";
        const round = Number((isWhole ? Math.round(value) : value).toPrecision(2));
        this.#setThreshold(
            unit === "percentunit" ? percentage(round) : round + unit.replace("bytes", "B"),
        );
    }

    /** @param {string | null} suggested */
    suggest(suggested) {
        if (!this.#isChosen.threshold && this.threshold.value !== (suggested ?? "")) {
            this.threshold.value = suggested ?? "";
            // What the user is about to type replaces the suggestion.
            if (this.threshold === document.activeElement) this.threshold.select();
        }
        const [, failures, kind] =
            /^count\((.+)\) \/ count\(\) as (error|failure)_rate$/.exec(this.formula.value) ?? [];
        const noun = kind === "error" ? "Errors" : "Failures";
        const onclick = () => this.#setThreshold(suggested ?? "");
        const offer = button(`Use the suggested ${suggested}`, onclick, { class: "link" });
        const note =
            this.threshold.value === suggested
                ? "The threshold is suggested from the logs below."
                : offer;
        this.hint.replaceChildren(
            failures && !this.#hasOwnMeasure ? `${noun} are ${failures}. ` : "",
            this.minimum.value && !this.#isMetric ? `It needs ${this.minimum.value} lines. ` : "",
            suggested ? note : "",
        );
    }

    /** A name for the alert. */
    get title() {
        if (this.#hasOwnMeasure) return "";
        const search = this.search.value.trim().replace(/\s+/g, " ");
        const measure = this.formula.value;
        const amount = this.direction.value === "above" ? "Many lines" : "Few lines";
        const rate = rateOf(measure)?.replace("_", " ");
        const what = rate ? rate[0].toUpperCase() + rate.slice(1) : measure.split(" as ").at(-1);
        const parts = [measure === "count()" ? amount : what, !looksLikeLogQL(search) && search];
        return [...parts.filter(Boolean).join(": ")].slice(0, nameLengthMax).join("");
    }
}
