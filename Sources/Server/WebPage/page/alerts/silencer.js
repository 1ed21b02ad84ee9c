// Silences the alerts of a page in one tap, and undoes that.
import { button, el, notice } from "../common/dom.js";
import { linkTo } from "../common/state.js";
import { instant } from "../common/time.js";
import { may } from "../errors/api.js";
import { problem } from "../errors/parts.js";
import { ownLabels, selector } from "./api.js";
import { expireSilence, openSilence, saveSilence, standardDuration } from "./silences.js";
import { timeText } from "./status.js";
import { silenceAuthor } from "./words.js";

/**
 * @typedef {import("./subject.js").Subject} Subject
 * @typedef {import("./api.js").Labels} Labels
 */

/** @type {(subject: Subject) => Labels} the labels that all alerts of the link share */
function targetOf({ name, labels, matching }) {
    const shared = Object.entries(labels).filter(([label, value]) =>
        matching.every((alert) => alert.labels[label] === value),
    );
    return { alertname: name, ...Object.fromEntries(shared) };
}

/** @type {(alert: import("./api.js").Alert) => Labels} */
const exactTarget = ({ labels }) => ({ alertname: labels.alertname, ...ownLabels(labels) });

/** @type {(silence: import("./silences.js").Silence, target: Labels) => boolean} */
const isExactly = ({ matchers }, target) =>
    matchers.length === Object.keys(target).length &&
    matchers.every(
        ({ name, value, isEqual, isRegex }) => isEqual && !isRegex && target[name] === value,
    );

export class Silencer {
    action = el("div", {});
    banner = el("div", { role: "status" });
    /** @type {string[]} the silences that were added here */
    #ids = [];
    #isBusy = false;
    #failure = "";

    /**
     * @param {import("../common/routes.js").State} session
     * @param {() => Promise<void>} refresh
     * @param {boolean} isForIncident whether the other members are silenced too
     */
    constructor(session, refresh, isForIncident) {
        this.isForIncident = isForIncident;
        this.author = session.name ?? "";
        this.isAllowed = may(session, "rules");
        this.refresh = refresh;
    }

    /** @type {(verb: string, request: () => Promise<unknown>) => Promise<void>} */
    async #change(verb, request) {
        if (this.#isBusy) return;
        this.#isBusy = true;
        try {
            await request();
            this.#failure = "";
            await this.refresh();
            (this.banner.querySelector("button") ?? this.action.querySelector("button"))?.focus();
        } catch (error) {
            this.#failure = `Cannot ${verb}: ${/** @type {Error} */ (error).message}`;
            this.banner.querySelector(".problem")?.remove();
            this.banner.append(problem(this.#failure));
            // The user may have left the page meanwhile.
            if (!this.banner.isConnected) notice(this.#failure);
        }
        this.#isBusy = false;
    }

    /** @param {Subject} subject returns the other alerts that a tap silences */
    #companions(subject) {
        return this.isForIncident ? subject.companions : [];
    }

    /** @param {Subject} subject */
    #offer(subject) {
        const others = this.#companions(subject).filter(({ silencedUntil }) => !silencedUntil);
        const settings = { duration: standardDuration, createdBy: this.author };
        const add = async () => {
            this.#ids = [];
            // The page's own alert comes last, so that the button stays if a request fails.
            for (const target of [...others.map(exactTarget), targetOf(subject)]) {
                this.#ids.push(await saveSilence({ matchers: selector(target), ...settings }));
            }
        };
        const length = subject.matching.length + others.length;
        const text = `Silence ${length > 1 ? `all ${length} ` : ""}for ${standardDuration}`;
        return button(text, () => this.#change("silence it", add), {
            class: length > 0 && "strong",
            disabled: !this.isAllowed,
            title: !this.isAllowed && "Silencing needs the permission “rules”",
        });
    }

    /** @type {(silence: import("./silences.js").Silence, subject: Subject) => unknown[]} */
    #controls(silence, subject) {
        const targets = this.#companions(subject).map(exactTarget);
        const others = subject.silences.filter(
            (other) =>
                other.status.state === "active" &&
                targets.some((target) => isExactly(other, target)),
        );
        const expire = async () => {
            for (const { id } of [...others, silence]) await expireSilence(id);
        };
        const end = () => this.#change("end the silence", expire);
        return [
            button(this.#ids.includes(silence.id) ? "Undo" : "End", end),
            others.length
                ? el("a", { href: linkTo("alerts") }, "Show the silences")
                : button("Change", () => openSilence(silence, this)),
        ];
    }

    /** @param {Subject} subject */
    show(subject) {
        const { silences, alert, rule, isSelfAlert } = subject;
        const target = targetOf(subject);
        // A wider silence covers other alerts too, so a tap here must not end it.
        const own = silences
            .filter(({ status }) => status.state === "active")
            .find((silence) => silence.id === this.#ids.at(-1) || isExactly(silence, target));
        const until = alert?.silencedUntil ?? own?.endsAt;
        const isOffered = !until && !subject.mayBeHidden && (alert || rule || isSelfAlert);
        this.action.replaceChildren(isOffered ? this.#offer(subject) : "");
        this.banner.replaceChildren(this.#failure && problem(this.#failure));
        if (!until) return;
        const name = own && silenceAuthor(own);
        const author = name ? ` by ${name}` : "";
        const text = el("span", {}, `Silenced until ${timeText(instant(until))}${author}`);
        const link = el("a", { href: linkTo("alerts") }, "Show the silences");
        const controls = own && this.isAllowed ? this.#controls(own, subject) : link;
        this.banner.prepend(el("div", { class: "silenced-until" }, text, controls));
    }
}
