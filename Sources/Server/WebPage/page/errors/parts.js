// What the inbox and an error's page have in common.
import { button, el } from "../common/dom.js";
import { scope } from "../common/state.js";
import { loadStyles } from "../common/styles.js";
import { number, quoted } from "../common/text.js";
import { lasting, nowNanoseconds, second, spoken } from "../common/time.js";

/** @typedef {import("./api.js").Group} Group */

const commonStyles = loadStyles("errors/errors.css");

/** @param {string} name of a style sheet that builds on the common one */
export const stylesWith = (name) => Promise.all([commonStyles, loadStyles(name)]);

/** @type {(text: string, retry?: () => unknown) => HTMLElement} */
export const problem = (text, retry) =>
    el("p", { class: "problem", role: "alert" }, text, retry && button("Try again", retry));

/**
 * A headline with its exception's type in bold.
 * @param {Group} group
 */
export function headlineParts({ headline, exception, title }) {
    if (!headline) return [quoted("span", {}, title)];
    const [type] = headline.split(": ", 1);
    if (!exception.endsWith(type)) return [quoted("span", {}, headline)];
    return [quoted("b", {}, type), quoted("span", {}, headline.slice(type.length))];
}

/** @type {(group: Group) => HTMLElement[]} */
function badges({ state, muted, newIn, environments }) {
    const isPartlyNew = state === "new" && newIn.length > 0 && newIn.length < environments.length;
    const text = isPartlyNew ? `new in ${newIn.join(", ")}` : state;
    const showsState = muted ? state === "resolved" : state !== "known";
    return [
        showsState && quoted("span", { class: `state ${state}` }, text),
        muted && el("span", { class: "state" }, "muted"),
    ];
}

/** @param {Group} group its state, and where it occurs */
export function origin(group) {
    const environments = group.environments.filter(Boolean).join(", ");
    const hasFunction = group.place && group.function && group.function !== group.place;
    const parts = [
        badges(group),
        quoted("span", { class: "service" }, group.service),
        environments && quoted("span", { class: "environment" }, environments),
        group.place && quoted("code", { class: "place" }, group.place),
        hasFunction && quoted("span", { class: "function" }, `in ${group.function}`),
        group.folded > 0 && el("span", {}, `${number(group.folded)} similar messages`),
    ];
    return el("div", { class: "origin" }, parts);
}

/** @param {string} time Unix nanoseconds */
export const exactTime = (time) => spoken(BigInt(time), scope.zone, { seconds: true });

/** @param {string} time Unix nanoseconds; shown as "5 min ago" */
export function ago(time) {
    const age = nowNanoseconds() - BigInt(time);
    const distance = age < 0n ? -age : age;
    const amount = lasting(distance).split(" ", 2).join(" ");
    const relative = age < 0n ? `in ${amount}` : `${amount} ago`;
    return el("span", { title: exactTime(time) }, distance < 60n * second ? "just now" : relative);
}

/**
 * Listens to keys until `signal` aborts, except while the user types or a dialog is open.
 * @type {(keys: Record<string, () => unknown>, signal: AbortSignal) => void}
 */
export function listen(keys, signal) {
    const elsewhere = "input:not([type=checkbox]), textarea, select, [popover], dialog, #fields";
    /** @param {KeyboardEvent} event */
    const onKey = (event) => {
        const target = /** @type {Element} */ (event.target);
        if (event.altKey || event.ctrlKey || event.metaKey || event.defaultPrevented) return;
        if (target.closest(elsewhere) || !Object.hasOwn(keys, event.key)) return;
        if (event.key === "Enter" && target.closest("a, button, summary")) return;
        event.preventDefault();
        // A key that is held down may move, but must not resolve row after row.
        if (!event.repeat || /^([jk]|Arrow.*)$/i.test(event.key)) keys[event.key]();
    };
    document.addEventListener("keydown", onKey, { signal });
}
