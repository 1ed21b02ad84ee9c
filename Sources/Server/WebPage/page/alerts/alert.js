// An alert's page.
import { button, el } from "../common/dom.js";
import { linkTo, scope } from "../common/state.js";
import { loadStyles } from "../common/styles.js";
import { quoted } from "../common/text.js";
import { nowNanoseconds, second } from "../common/time.js";
import { parseDuration } from "../common/timeinput.js";
import { problem, stylesWith } from "../errors/parts.js";
import { alertLink, periodOf, styles as listStyles } from "./api.js";
import { drawCurves, isCount, loadCurves } from "./curve.js";
import { loadEvidence, section } from "./evidence.js";
import { episodeTable } from "./history.js";
import { openAlertDialog } from "./newalert.js";
import { Silencer } from "./silencer.js";
import { hiddenText, stateOf, status, timeText } from "./status.js";
import { loadSubject } from "./subject.js";
import { authorsText, durationText, labelText, measureText, ruleText, valueText } from "./words.js";

/**
 * @typedef {import("./subject.js").Subject} Subject
 * @typedef {import("./api.js").Rule} Rule
 * @typedef {import("../app.js").Context} Context
 * @typedef {{section: HTMLElement, cause?: import("./evidence.js").Cause, times: () => string}} Incident
 *     what an incident adds to the page of its first member
 */

const styles = Promise.all([
    listStyles,
    stylesWith("errors/page.css"),
    loadStyles("alerts/alert.css"),
]);
const refreshMilliseconds = 30_000;
const rowsMax = 10;
const margin = 1800n * second;
const day = 86_400n * second;
const periods = { Incident: 0n, Day: day, Week: 7n * day };

const listLink = () => el("a", { class: "back", href: linkTo("alerts") }, "‹ All alerts");

/** @type {(subject: Subject, length: bigint) => {from: bigint, to: bigint, isPast?: boolean}} */
function curveRange({ span }, length) {
    const now = nowNanoseconds();
    if (length || !span) return { from: now - (length || 2n * margin), to: now };
    // Days later, the incident would be thinner than a pixel.
    if (span.end && span.end < now - day)
        return { from: span.start - margin, to: span.end + margin, isPast: true };
    const from = span.start - margin - (now - span.start) / 4n;
    return { from: from > now - periods.Week ? from : now - periods.Week, to: now };
}

/** @type {(series: import("./api.js").Labels, subject: Subject, rule: Rule) => boolean} */
function isOwnSeries(series, { labels }, rule) {
    // A rule's label takes the place of a series' label.
    const written = { ...rule.groupLabels, ...rule.labels };
    return Object.entries(labels).every(([name, value]) => {
        const original = name.replace(/^exported_/, "");
        return name in written || (series[name] ?? series[original] ?? value) === value;
    });
}

/** @param {Subject} subject */
function othersSection({ name, others }) {
    const rows = others.slice(0, rowsMax).map(({ labels, state }) => {
        const link = quoted("a", { href: alertLink(name, labels) }, labelText(labels) || name);
        return el("li", {}, el("span", { class: `pill ${state}` }, state), link);
    });
    const more =
        others.length > rowsMax && el("a", { href: linkTo("alerts") }, `All ${others.length}`);
    return rows.length
        ? section("Other alerts of this rule", more, el("ul", { class: "others" }, rows))
        : "";
}

class AlertPage {
    #status = el("div", { class: "subject" });
    #problems = el("div", {});
    #runbookLink = el(
        "a",
        { class: "button", target: "_blank", rel: "noopener noreferrer", hidden: true },
        "Runbook",
    );
    #runbookText = el("p", { class: "summary" });
    #value = el("p", { class: "value" });
    #curve = el("div", { class: "curve" }, el("p", { class: "loading" }, "Loading…"));
    #errors = el("div", { class: "errors-part" });
    #changes = el("div", { class: "changes-part" });
    #lines = el("div", { class: "lines-part" });
    #about = el("div", { class: "about" });
    #length = 0n;
    /** Only the latest load of each kind is shown. */
    #loads = { subject: 0, curve: 0, evidence: "" };
    /** @type {bigint | undefined} */
    #lastLine;
    /** @type {string | undefined} */
    #search;

    /**
     * @param {Context} context
     * @param {Subject} subject
     * @param {Incident} [incident]
     */
    constructor(context, subject, incident) {
        this.incident = incident;
        this.context = context;
        this.subject = subject;
        this.silencer = new Silencer(context.session, () => this.#reload(), Boolean(incident));
        const caption = el("div", { class: "caption" }, this.#value, this.#periodButtons());
        this.chart = el(
            "section",
            { class: "chart-part", "aria-label": "Curve" },
            caption,
            this.#curve,
        );
    }

    #periodButtons() {
        const buttons = Object.entries(periods).map(([text, length]) => {
            const choose = () => {
                for (const each of buttons) each.ariaPressed = String(each.textContent === text);
                this.#length = length;
                this.#showCurve();
            };
            return button(text, choose, { class: "quiet", "aria-pressed": !length });
        });
        return el("div", { role: "group", "aria-label": "Range" }, buttons);
    }

    async #reload() {
        const { state, signal } = this.context;
        const load = ++this.#loads.subject;
        try {
            const subject = await loadSubject(state, signal);
            if (load !== this.#loads.subject || signal.aborted) return;
            this.subject = subject;
            this.#show();
        } catch (error) {
            const text = `This page is out of date: ${/** @type {Error} */ (error).message}`;
            if (!signal.aborted)
                this.#problems.replaceChildren(problem(text, () => this.#reload()));
        }
    }

    /** @type {(curves: import("./curve.js").Curves, rule: Rule) => void} */
    #showValue({ series, grid }, { meaning, undecided }) {
        const { alert } = this.subject;
        // While lines are missing, the present value would look like a recovery.
        const isLate = undecided && (!alert || alert.annotations.sigyn_held || periodOf(alert));
        const time = isLate
            ? Math.floor(Date.parse(undecided.since) / 1000 / grid.step) * grid.step
            : grid.end;
        const when = isLate ? ` at ${timeText(BigInt(time) * second)}` : " now";
        const values = series.flatMap(({ points }) => points.get(time) ?? []);
        if (!values.length && time > grid.start && isCount(meaning)) values.push(0);
        if (!values.length) return this.#value.replaceChildren(`No value${when}`);
        const value = Math[meaning.above === false ? "min" : "max"](...values);
        const limit = meaning.threshold ?? value;
        const isBeyond = meaning.above ? value > limit : value < limit;
        this.#value.replaceChildren(
            el("b", { class: isBeyond && "wrong" }, valueText(value, meaning.unit)),
            when,
            el("small", {}, measureText(meaning)),
        );
    }

    async #showCurve() {
        const { subject, context } = this;
        const { rule, episodes } = subject;
        const load = ++this.#loads.curve;
        this.chart.hidden = !rule?.meaning.query;
        if (!rule) return;
        const window = parseDuration(rule.meaning.window ?? "") ?? margin;
        /** @type {import("../charts/plot.js").Options["pick"]} */
        const pick = (_series, from, to) => {
            // A finger has no other way to read a value.
            if (this.#search === undefined || matchMedia("(hover: none)").matches) return;
            context.show(this.#search, { from: from - window, to });
        };
        try {
            const range = curveRange(subject, this.#length);
            const curves = await loadCurves(rule.meaning, range, context.signal);
            if (load !== this.#loads.curve) return;
            curves.series = curves.series.filter(({ labels }) =>
                isOwnSeries(labels, subject, rule),
            );
            this.#curve.replaceChildren(
                ...drawCurves(rule.meaning, curves, { episodes, hint: "", pick }),
            );
            // Without a visible series, a count would read 0.
            const isUnknown = subject.mayBeHidden && !curves.series.length;
            this.chart.hidden ||= isUnknown;
            if (range.isPast || isUnknown) this.#value.replaceChildren();
            else this.#showValue(curves, rule);
        } catch (error) {
            if (context.signal.aborted || load !== this.#loads.curve) return;
            const text = `Cannot draw the curve: ${/** @type {Error} */ (error).message}`;
            this.#value.replaceChildren();
            this.#curve.replaceChildren(problem(text, () => this.#showCurve()));
        }
    }

    /** @param {string} [text] only a web address becomes a link */
    #showRunbook(text) {
        const [address] = /^https?:\/\/\S+$/i.exec(text?.trim() ?? "") ?? [];
        this.#runbookLink.hidden = !address;
        this.#runbookLink.href = address ?? "";
        this.#runbookText.textContent = text && !address ? `Runbook: ${text}` : "";
    }

    /** @param {bigint | undefined} lastLine */
    #showStatus(lastLine) {
        this.#lastLine = lastLine;
        this.#status.replaceChildren(...status(this.subject, lastLine, this.incident?.times()));
    }

    /** It stays while the user reads, until the page is about another firing. */
    async #showEvidence() {
        const { rule, labels, span, alert, mayBeHidden } = this.subject;
        const key = JSON.stringify([rule?.revision, labels, `${span?.start}`, mayBeHidden]);
        if (key === this.#loads.evidence) return;
        this.#loads.evidence = key;
        this.#showStatus(undefined);
        const runbook = alert?.annotations.runbook_url ?? alert?.annotations.runbook;
        this.#showRunbook(runbook);
        if (!rule || mayBeHidden) return;
        this.#errors.replaceChildren(
            section("Top errors", "", el("p", { class: "loading" }, "Loading…")),
        );
        try {
            const evidence = await loadEvidence(
                this.subject,
                rule,
                this.context,
                this.incident?.cause,
            );
            if (key !== this.#loads.evidence) return;
            this.#search = evidence.search;
            this.#showStatus(evidence.lastLine);
            this.#showRunbook(runbook ?? evidence.runbook);
            this.#errors.replaceChildren(evidence.errors);
            this.#changes.replaceChildren(evidence.changes);
            this.#lines.replaceChildren(evidence.lines);
        } catch (error) {
            if (this.context.signal.aborted || key !== this.#loads.evidence) return;
            this.#loads.evidence = "";
            const text = `Cannot find the cause: ${/** @type {Error} */ (error).message}`;
            this.#errors.replaceChildren(problem(text, () => this.#showEvidence()));
        }
    }

    /** @param {Rule} rule */
    #ruleSection(rule) {
        const edit = () => openAlertDialog({ rule, done: () => this.#reload() });
        const delay = `It resolves after ${durationText(rule.keepFiringFor)} back to normal.`;
        const authors = authorsText(rule);
        return section(
            "Rule",
            !rule.readOnly && button("Edit", edit, { class: "quiet" }),
            el("p", { class: "summary" }, ruleText(rule)),
            rule.keepFiringFor !== "0s" && el("p", {}, delay),
            authors && el("p", {}, `${authors}.`),
        );
    }

    #show() {
        const { subject } = this;
        const { name, rule, episodes } = subject;
        document.title = `${name}: ${stateOf(subject)} · Sigyn`;
        this.#problems.replaceChildren();
        this.#showStatus(this.#lastLine);
        this.silencer.show(subject);
        this.#about.replaceChildren(
            this.incident ? "" : othersSection(subject),
            rule ? this.#ruleSection(rule) : "",
            episodes.length
                ? section("History", "", episodeTable(episodes.slice(-rowsMax), scope.zone))
                : "",
        );
        this.#showCurve();
        this.#showEvidence();
    }

    mount() {
        const { box, signal } = this.context;
        const { action, banner } = this.silencer;
        const actions = el("div", { class: "triage" }, this.#runbookLink, action);
        const notes = el("div", {}, this.#runbookText, banner, this.#problems);
        const content = [
            el("div", { class: "top" }, listLink(), this.#status, actions, notes),
            el("div", { class: "half" }, this.chart, this.#errors, this.#lines),
            el("div", { class: "half" }, this.incident?.section, this.#changes, this.#about),
        ];
        box.replaceChildren(el("div", { class: "error-page alert-page" }, content));
        const refresh = () => document.hidden || this.#reload();
        const timer = setInterval(refresh, refreshMilliseconds);
        signal.addEventListener("abort", () => clearInterval(timer));
        document.addEventListener("visibilitychange", refresh, { signal });
        this.#show();
    }
}

/** @param {Context} context */
export const showPage = (context) => showAlert(context);

/** @type {(context: Context, incident?: Incident) => Promise<void>} */
export async function showAlert(context, incident) {
    const { box, state, signal } = context;
    const [subject] = await Promise.all([loadSubject(state, signal), styles]);
    if (signal.aborted) return;
    const { name, rule, alert, episodes, historyError } = subject;
    if (!context.isRefresh) box.scrollTop = 0;
    if (rule || alert || episodes.length || historyError || incident)
        return new AlertPage(context, subject, incident).mount();
    const content = [
        el(
            "h2",
            {},
            subject.mayBeHidden ? "This alert is not visible" : "This alert was not found",
        ),
        quoted(
            "p",
            {},
            subject.mayBeHidden ? hiddenText : `The rule ${name} was deleted or renamed.`,
        ),
        listLink(),
    ];
    box.replaceChildren(el("div", { class: "error-page" }, el("div", { class: "empty" }, content)));
}
