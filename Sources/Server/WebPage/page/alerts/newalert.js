// The dialog that creates an alerting rule from the current search, or edits a rule.
import { el, toast } from "../common/dom.js";
import { dialog, submitting } from "../common/popups.js";
import { translate } from "../logql/plain.js";
import { loadClause } from "../stats/compose.js";
import { changeRule, styles } from "./api.js";
import { Backtest, interpret } from "./backtest.js";
import { blindness, Check, recipients } from "./checks.js";
import { input, inputRow, Options } from "./options.js";
import { Sentence } from "./sentence.js";

/** @typedef {import("./api.js").Rule} Rule */

const namespace = "web-ui";
const typingPause = 300;

class AlertDialog {
    #routing = new Check();
    #sight = new Check();
    #logql = el("pre", {});
    #caveats = el("p", { class: "caution" });
    #problem = el("p", { class: "wrong", role: "alert" });
    #request = new AbortController();
    #timer = 0;
    #suggestedName = "";
    #testedKey = "";

    /**
     * @param {Sentence} sentence
     * @param {Rule | undefined} rule
     * @param {() => unknown} done
     */
    constructor(sentence, rule, done) {
        this.sentence = sentence;
        this.rule = rule;
        this.done = done;
        this.firstKey = sentence.key;
        this.isAlert = rule?.type !== "record";
        this.options = new Options(rule);
        this.backtest = new Backtest(rule?.namespace ?? namespace, (value, meaning) =>
            sentence.pick(value, meaning),
        );
        this.name = input(rule?.name, "PaymentErrors", { required: true });
        this.submit = el("button", { class: "strong" }, rule ? "Save rule" : "Create alert");
        const closed = new AbortController();
        this.box = dialog(rule ? "Edit rule" : "Create alert", [this.#form()], () => {
            closed.abort();
            this.#stop();
            this.#routing.stop();
        });
        if (!this.isAlert) return;
        // A receiver is added in another tab.
        addEventListener("focus", () => this.#checkRouting(), { signal: closed.signal });
        sentence.measure.focus();
        this.#suggestName();
        this.#checkRouting();
        this.#test();
    }

    #form() {
        const { sentence, options } = this;
        const retest = { oninput: () => this.#changed() };
        const reroute = { oninput: () => this.isAlert && this.#checkRouting() };
        const name = el("label", { class: "naming", ...reroute }, "Name", this.name);
        const folded = [
            el("div", reroute, options.labelRow),
            options.textRow,
            el("div", retest, options.timingRow, sentence.detailRow),
            el("details", {}, el("summary", {}, "LogQL"), this.#logql),
        ];
        const content = this.isAlert
            ? [
                  el("div", retest, sentence.box, sentence.hint, this.backtest.box),
                  name,
                  el(
                      "details",
                      {},
                      el("summary", {}, "More options: severity, runbook, timing"),
                      folded,
                  ),
              ]
            : [
                  name,
                  inputRow({ Search: sentence.search }),
                  inputRow({ Labels: options.otherLabels }),
              ];
        const notes = el("div", {}, this.#problem, this.#sight.box, this.#caveats);
        const footer = el("div", { class: "save" }, notes, this.#routing.box, this.submit);
        const onsubmit = submitting(this.submit, this.#problem, () => this.#save());
        return el("form", { class: "alert-form", onsubmit }, content, footer);
    }

    #stop() {
        clearTimeout(this.#timer);
        this.#request.abort();
        this.#sight.stop();
    }

    #changed() {
        this.#stop();
        this.#problem.textContent = "";
        this.#timer = setTimeout(() => this.#test(), typingPause);
    }

    #suggestName() {
        if (this.name.value !== this.#suggestedName || this.name === document.activeElement) return;
        this.#suggestedName = this.sentence.title || this.#suggestedName;
        this.name.value = this.#suggestedName;
    }

    #checkRouting() {
        this.#routing.run("the receivers", async (signal) => {
            const alertname = this.name.value.trim() || "NewAlert";
            const labels = { ...this.rule?.groupLabels, ...this.options.labels, alertname };
            return recipients(labels, this.backtest.groups, signal);
        });
    }

    async #test() {
        this.#stop();
        this.#request = new AbortController();
        const { signal } = this.#request;
        try {
            const condition = await this.sentence.read(false);
            signal.throwIfAborted();
            this.#suggestName();
            const { expr, suggested, warnings } = await this.backtest.run(
                { ...condition, ...this.options.timing },
                signal,
            );
            this.sentence.suggest(suggested);
            this.#testedKey = this.sentence.key;
            this.#logql.textContent = expr;
            this.#caveats.textContent = warnings.join("\n");
            this.#sight.run("for blindness", (signal) => blindness(expr, signal));
            this.#checkRouting();
        } catch (error) {
            if (signal.aborted) return;
            this.backtest.fail(/** @type {Error} */ (error));
            this.sentence.suggest(null);
            this.#caveats.textContent = "";
            this.#sight.box.textContent = "";
        }
    }

    async #condition() {
        const { sentence, rule } = this;
        if (!this.isAlert) return { expr: sentence.search.value };
        // A rule that was written in LogQL keeps its text, unless its condition is edited.
        if (rule && !rule.meaning.isSearch && sentence.key === this.firstKey)
            return { expr: rule.expr };
        if (sentence.needsSuggestion && sentence.key !== this.#testedKey) await this.#test();
        return sentence.read(true);
    }

    async #save() {
        const { rule, options } = this;
        const condition = await this.#condition();
        if (!this.box.open) return;
        this.#suggestName();
        const name = this.name.value.trim();
        const own = this.isAlert
            ? { alert: name, ...options.timing, annotations: options.annotations }
            : { record: name };
        const rules = [{ ...own, ...condition, labels: options.labels }];
        const definition = JSON.stringify({ name, max_lateness: rule?.maxLateness, rules });
        await changeRule(rule ? "replace" : "add", rule ?? { namespace, group: name }, {
            definition,
        });
        this.box.close();
        toast(rule ? "Rule saved" : "Alert created. It is listed under Alerts.");
        this.done();
    }
}

/**
 * A condition without a threshold for each measure of a search.
 * @type {(search: string) => Promise<import("./api.js").Condition[]>}
 */
async function conditionsOf(search) {
    if ((await translate(search)).kind !== "stats") return [{ search }];
    const { names } = await loadClause(search);
    const all = [undefined, ...names.slice(1)].map((measure) =>
        interpret({ search, measure, above: "auto" }),
    );
    return (await Promise.all(all)).map(({ meaning }) => ({
        ...meaning.condition,
        above: undefined,
    }));
}

/**
 * @param {{search?: string, rule?: Rule, fields?: import("./sentence.js").Field[],
 *     done: () => unknown}} options `fields` are those of the loaded lines
 */
export async function openAlertDialog({ search = "", rule, fields = [], done }) {
    await styles;
    const saved = rule?.type === "record" ? { search: rule.expr } : rule?.meaning.condition;
    /** @type {import("./api.js").Condition[]} the backtest reports what has failed here */
    const conditions = saved ? [saved] : await conditionsOf(search).catch(() => [{ search }]);
    if (document.querySelector("dialog[open]")) return;
    const measures = conditions.flatMap(({ measure }) => measure ?? []);
    new AlertDialog(
        new Sentence(conditions[0], { fields, measures, saved: rule?.meaning }),
        rule,
        done,
    );
}
