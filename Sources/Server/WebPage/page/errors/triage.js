// Resolves and mutes errors, reports the outcome, and undoes it.
import { button, el, notice } from "../common/dom.js";
import { plural } from "../common/text.js";
import { changeGroups, groupsMax, may } from "./api.js";

/**
 * @typedef {import("./api.js").Group} Group
 * @typedef {{route: string, key: string, hint: string, verbs: string[], pastVerbs: string[],
 *     isOn: (group: Group) => boolean}} Mark the verbs that remove it and that set it
 * @typedef {{done: Group[], reasons: Set<string>}} Outcome
 */

/** @type {Mark} */
export const resolution = {
    route: "resolution",
    key: "r",
    hint: "A resolved error leaves the inbox until it occurs again",
    verbs: ["Reopen", "Resolve"],
    pastVerbs: ["Reopened", "Resolved"],
    isOn: ({ state }) => state === "resolved",
};
/** @type {Mark} */
export const mute = {
    route: "mute",
    key: "m",
    hint: "A muted error leaves the inbox and notifies nobody for a year",
    verbs: ["Unmute", "Mute"],
    pastVerbs: ["Unmuted", "Muted"],
    isOn: ({ muted }) => muted,
};
/** @type {Mark} */
export const seen = {
    route: "seen",
    key: "s",
    hint: "An error is new until someone opens it, or marks it as seen",
    verbs: ["Mark as new", "Mark as seen"],
    pastVerbs: ["Marked as new:", "Marked as seen:"],
    isOn: ({ state }) => state !== "new",
};
export const readOnlyReason = "Resolving and muting need the permission “rules”.";

/**
 * Sends each service's groups separately, since a credential may cover only some services.
 * @type {(mark: Mark, isOn: boolean, groups: Group[]) => Promise<Outcome>}
 */
async function change(mark, isOn, groups) {
    /** @type {Outcome} */
    const outcome = { done: [], reasons: new Set() };
    for (const service of new Set(groups.map((group) => group.service))) {
        const waiting = groups.filter((group) => group.service === service);
        let batchSize = groupsMax;
        while (waiting.length) {
            const batch = waiting.slice(0, batchSize);
            try {
                await changeGroups(mark.route, isOn, batch);
                outcome.done.push(...waiting.splice(0, batch.length));
            } catch (error) {
                // A batch may have failed halfway. Changes are idempotent, so find out where.
                batchSize = 1;
                if (batch.length > 1) continue;
                outcome.reasons.add(/** @type {Error} */ (error).message);
                break;
            }
        }
    }
    return outcome;
}

export class Triage {
    /** Shows the outcome of the latest change. */
    box = el("div", { class: "outcome", role: "status" });
    /** @type {(() => Promise<void>) | null} */
    #undo = null;
    /** Changes run in the order of the key presses. */
    #queue = Promise.resolve();
    /** A slow reload does not delay the next change. */
    #reloads = Promise.resolve();

    /**
     * @param {import("./api.js").Session} session
     * @param {(done: Group[]) => Promise<void>} reload also called after a failure
     */
    constructor(session, reload) {
        this.isAllowed = may(session, "rules");
        this.reload = reload;
    }

    /** @type {(groups: Group[], toggle: (mark: Mark) => unknown) => HTMLButtonElement[]} */
    buttons(groups, toggle) {
        return [resolution, mute].map((mark) =>
            button(mark.verbs[Number(!groups.every(mark.isOn))], () => toggle(mark), {
                class: mark.route,
                disabled: !this.isAllowed,
                title: this.isAllowed ? `${mark.hint} (${mark.key})` : readOnlyReason,
            }),
        );
    }

    /**
     * Sets a mark, or removes it if all the groups have it.
     * @type {(mark: Mark, groups: Group[]) => Promise<void>}
     */
    async toggle(mark, groups) {
        if (!this.isAllowed && mark !== seen) return this.#report(readOnlyReason, true);
        const isOn = !groups.every(mark.isOn);
        const changing = groups.filter((group) => mark.isOn(group) !== isOn);
        await this.#enqueue(() => this.#apply(mark, isOn, changing, false));
    }

    undo() {
        return this.#enqueue(async () => this.#undo?.());
    }

    /** @param {() => Promise<void>} step */
    async #enqueue(step) {
        this.#queue = this.#queue.then(step, step);
        await this.#queue;
        await this.#reloads;
    }

    /** @type {(mark: Mark, isOn: boolean, groups: Group[], isUndo: boolean) => Promise<void>} */
    async #apply(mark, isOn, groups, isUndo) {
        const { done, reasons } = await change(mark, isOn, groups);
        const failed = groups.filter((group) => !done.includes(group));
        const revert = isUndo
            ? () => this.#apply(mark, isOn, failed, true)
            : () => this.#apply(mark, !isOn, done, true);
        this.#undo = (isUndo ? failed : done).length ? revert : null;
        const verb = mark.verbs[Number(isOn)].toLowerCase();
        const cause = [...reasons].slice(0, 3).join("; ");
        const sentences = [
            done.length && `${mark.pastVerbs[Number(isOn)]} ${plural(done.length, "error")}.`,
            failed.length && `Cannot ${verb} ${plural(failed.length, "error")}: ${cause}`,
        ];
        this.#report(sentences.filter(Boolean).join(" "), failed.length > 0);
        this.#reloads = this.#reloads.then(() => this.reload(done));
    }

    /** @type {(text: string, isFailure: boolean) => void} */
    #report(text, isFailure) {
        // The user may have left the page meanwhile.
        if (isFailure && !this.box.getClientRects().length) notice(text);
        const dismiss = () => this.box.replaceChildren();
        const content = [
            el("span", {}, text),
            this.#undo && button("Undo", () => this.undo(), { title: "Undo (u)" }),
            button("×", dismiss, { class: "quiet", "aria-label": "Dismiss" }),
        ];
        this.box.replaceChildren(
            el("p", { class: isFailure && "failed", "data-busy": true }, content),
        );
    }
}
