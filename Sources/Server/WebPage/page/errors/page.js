// An error's page.
import { el, notice } from "../common/dom.js";
import { linkTo, shownRange, states } from "../common/state.js";
import { changeGroups, loadDetail } from "./api.js";
import { affectedSections, facts, trend, variantsSection } from "./impact.js";
import { Occurrences } from "./occurrences.js";
import { exactTime, headlineParts, listen, origin, problem, stylesWith } from "./parts.js";
import { mute, readOnlyReason, resolution, seen, Triage } from "./triage.js";

/**
 * @typedef {import("./api.js").Detail} Detail
 * @typedef {import("../app.js").Context} Context
 */

const styles = stylesWith("errors/page.css");
/** A longer headline is set in smaller type. */
const largeHeadlineMax = 140;

const inboxLink = () =>
    el("a", { class: "back", href: linkTo("errors", states.errors) }, "‹ All errors");

/** @type {(title: string, text: string) => HTMLElement} */
function absence(title, text) {
    const card = el("div", { class: "empty" }, el("h2", {}, title), el("p", {}, text), inboxLink());
    return el("div", { class: "error-page" }, card);
}

/** @type {(detail: Detail, mayChange: boolean) => string} */
function remarks({ group, variants }, mayChange) {
    const hasSeveral = !group.variant && variants.length > 1;
    const since = group.state === "returned" ? ", and has occurred again" : "";
    const sentences = [
        hasSeveral && "This link covers several errors. Resolve and Mute apply to all of them.",
        group.resolved && `Resolved on ${exactTime(group.resolved)}${since}.`,
        !mayChange && readOnlyReason,
    ];
    return sentences.filter(Boolean).join(" ");
}

class ErrorPage {
    #title = el("div", { class: "subject" });
    #actions = el("div", { class: "triage" });
    #problems = el("div", {});
    #variants = el("div", {});

    /**
     * @param {Context} context
     * @param {Detail} detail
     */
    constructor(context, detail) {
        this.context = context;
        this.detail = detail;
        this.triage = new Triage(context.session, () => this.#reload());
        this.occurrences = new Occurrences(context, () => this.#showTitle());
    }

    /** @param {import("./triage.js").Mark} mark */
    #toggle(mark) {
        return this.triage.toggle(mark, [this.detail.group]);
    }

    async #reload() {
        try {
            this.detail = await loadDetail(this.detail.group.term, shownRange());
            if (this.#title.isConnected) this.#showState();
        } catch (error) {
            const text = `This page is out of date: ${/** @type {Error} */ (error).message}`;
            this.#problems.replaceChildren(problem(text, () => this.#reload()));
        }
    }

    /** Messages and line numbers differ between occurrences, so the title follows the shown one. */
    #showTitle() {
        const { group } = this.detail;
        const reading = this.occurrences.shown?.entry.reading;
        // "HTTP 502" covers many routes, so one request must not name it.
        const isTitled = group.headline === group.title;
        const headline = (!isTitled && reading?.headline) || group.headline || group.title;
        const exception = reading?.exception?.type ?? group.exception;
        const place = reading?.place ?? group.place;
        const frame = reading?.trace?.find((part) => part.place === place);
        this.#title.replaceChildren(
            el(
                "h2",
                { class: headline.length > largeHeadlineMax && "long" },
                headlineParts({ ...group, headline, exception }),
            ),
            origin({ ...group, place, function: frame?.function ?? group.function }),
            el("p", {}, remarks(this.detail, this.triage.isAllowed)),
        );
        document.title = `${headline.slice(0, 80)} · Sigyn`;
    }

    #showState() {
        const { group, warnings } = this.detail;
        const focused = [...this.#actions.children].indexOf(document.activeElement);
        const buttons = this.triage.buttons([group], (mark) => this.#toggle(mark));
        buttons[0].classList.toggle("strong", !resolution.isOn(group));
        this.#actions.replaceChildren(...buttons);
        buttons[focused]?.focus();
        this.#problems.replaceChildren(...warnings.map((text) => problem(text)));
        this.#variants.replaceChildren(variantsSection(this.detail));
        this.#showTitle();
    }

    mount() {
        const { context, detail, occurrences, triage } = this;
        const chart = trend(detail, context, (at) => occurrences.go(at));
        const top = [inboxLink(), this.#title, this.#actions, this.#problems];
        const content = [
            el("div", { class: "top" }, top),
            facts(detail),
            occurrences.box,
            el("div", { class: "impact" }, chart, affectedSections(detail), this.#variants),
            triage.box,
        ];
        this.#showState();
        context.box.replaceChildren(el("div", { class: "error-page" }, content));
        const keys = {
            ...occurrences.keys,
            r: () => this.#toggle(resolution),
            m: () => this.#toggle(mute),
            u: () => triage.undo(),
            i: () => location.assign(inboxLink().href),
        };
        listen(keys, context.signal);
    }
}

/** @param {Context} context */
export async function showPage(context) {
    const { box, state, signal } = context;
    await styles;
    let detail;
    try {
        detail = await loadDetail(state.term, shownRange(), signal);
    } catch (error) {
        if (signal.aborted) return;
        const { status } = /** @type {import("../common/api.js").Refusal} */ (error);
        if (status === 404) {
            const causes = "Its lines have expired or were deleted, or you may not read them.";
            return box.replaceChildren(absence("This error was not found", causes));
        }
        box.replaceChildren(absence("Cannot show this error", state.term));
        throw error;
    }
    const page = new ErrorPage(context, detail);
    const endsEarlier = detail.group.count && BigInt(detail.end) < BigInt(detail.group.lastSeen);
    await page.occurrences.load(state.at || (endsEarlier ? detail.end : "newest"));
    if (signal.aborted) return;
    page.mount();
    if (seen.isOn(detail.group)) return;
    await changeGroups(seen.route, true, [detail.group]).catch((error) => {
        // A reader of only some of its streams cannot speak for the team.
        if (![400, 403].includes(error.status)) notice(`This error stays new: ${error.message}`);
    });
}
