// Silences the alerts of a page in one tap, and undoes that.
import { el, notice } from "../common/dom.js";
import { linkTo } from "../common/state.js";
import { may } from "../errors/api.js";
import { button, problem } from "../errors/parts.js";
import { instant, selector } from "./api.js";
import { expireSilence, openSilence, saveSilence, standardDuration } from "./silences.js";
import { timeText } from "./status.js";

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

/** @type {(silence: import("./silences.js").Silence, target: Labels) => boolean} */
const isExactly = ({ matchers }, target) =>
    matchers.length === Object.keys(target).length &&
    matchers.every(
        ({ name, value, isEqual, isRegex }) => isEqual && !isRegex && target[name] === value,
    );

export class Silencer {
    action = el("div", {});
    banner = el("div", { role: "status" });
    /** The silence that was added here. */
    #id = "";
    #isBusy = false;
    #failure = "";

    /**
     * @param {import("../common/routes.js").State} session
     * @param {() => Promise<void>} refresh
     */
    constructor(session, refresh) {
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

    /** @param {Subject} subject */
    #offer(subject) {
        const silence = {
            matchers: selector(targetOf(subject)),
            duration: standardDuration,
            createdBy: this.author,
        };
        const add = async () => {
            this.#id = await saveSilence(silence);
        };
        const { length } = subject.matching;
        const text = `Silence ${length > 1 ? `all ${length} ` : ""}for ${standardDuration}`;
        return button(text, () => this.#change("silence it", add), {
            class: length > 0 && "strong",
            disabled: !this.isAllowed,
            title: !this.isAllowed && "Silencing needs the permission “rules”",
        });
    }

    /** @param {import("./silences.js").Silence} silence */
    #controls(silence) {
        const end = () => this.#change("end the silence", () => expireSilence(silence.id));
        return [
            button(silence.id === this.#id ? "Undo" : "End", end),
            button("Change", () => openSilence(silence, this)),
        ];
    }

    /** @param {Subject} subject */
    show(subject) {
        const { silences, alert, rule, isSelfAlert } = subject;
        const target = targetOf(subject);
        // A wider silence covers other alerts too, so a tap here must not end it.
        const own = silences
            .filter(({ status }) => status.state === "active")
            .find((silence) => silence.id === this.#id || isExactly(silence, target));
        const until = alert?.silencedUntil ?? own?.endsAt;
        const isOffered = !until && !subject.mayBeHidden && (alert || rule || isSelfAlert);
        this.action.replaceChildren(isOffered ? this.#offer(subject) : "");
        this.banner.replaceChildren(this.#failure && problem(this.#failure));
        if (!until) return;
        const author = own?.createdBy ? ` by ${own.createdBy}` : "";
        const text = el("span", {}, `Silenced until ${timeText(instant(until))}${author}`);
        const link = el("a", { href: linkTo("alerts") }, "Show the silences");
        const controls = own && this.isAllowed ? this.#controls(own) : link;
        this.banner.prepend(el("div", { class: "silenced-until" }, text, controls));
    }
}
