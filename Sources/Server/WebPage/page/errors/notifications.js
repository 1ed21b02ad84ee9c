// The switch for notifications of errors, and who gets them.
import { send } from "../common/api.js";
import { el } from "../common/dom.js";
import { pageLink } from "../common/links.js";
import { errorsPath, may } from "./api.js";
import { problem } from "./parts.js";

/**
 * @typedef {{enabled: boolean | null, readOnlyReason: string | null, learning: boolean,
 *     error: string | null, receivers: {name: string, type: string, partial: boolean}[]}} Status
 * @typedef {import("./api.js").Session} Session
 */

const learningPollMilliseconds = 5000;

/** @type {(status: Status, session: Session) => (string | HTMLElement)[]} */
function audience({ enabled, learning, error, receivers }, session) {
    if (enabled && error) return [`The rule fails: ${error} `, pageLink("Open Alerts", "alerts")];
    if (!receivers.length) {
        const nextStep = may(session, "admin")
            ? pageLink("Add a receiver", "admin", "receivers")
            : "Ask an administrator to add one.";
        return [enabled ? "Nobody is told: " : "Off, and ", "no receiver takes them. ", nextStep];
    }
    const names = receivers
        .map(({ name, type, partial }) => `${name} (${type}${partial ? ", some errors" : ""})`)
        .join(", ");
    if (!enabled) return [`Off. Would tell ${names}.`];
    return [`Tells ${names}${learning ? ", once the known errors are read" : ""}.`];
}

/** @type {(session: Session, signal: AbortSignal) => Promise<HTMLElement>} */
export async function notificationSwitch(session, signal) {
    const note = el("div", { id: "audience", role: "status" });
    const control = el(
        "button",
        {
            type: "button",
            role: "switch",
            disabled: true,
            title: "One notification when an error is new, returns or surges",
            "aria-checked": false,
            "aria-describedby": note.id,
            onclick: () => request(control.ariaChecked === "true" ? "DELETE" : "POST"),
        },
        el("i", {}),
        "Notify of new errors",
    );
    const box = el("div", { class: "notify" }, control, note);
    let poll = 0;
    let latest = 0;

    /** @param {Status} status */
    function show(status) {
        // A restricted credential cannot see the rule for all services.
        box.hidden = status.enabled === null;
        const denial = "Changing this needs the permission “rules”.";
        const reason = status.readOnlyReason?.replace(/^it /, "The rule ");
        const lock = may(session, "rules") ? reason : denial;
        control.setAttribute("aria-checked", status.enabled);
        control.disabled = Boolean(lock);
        const isIneffective = status.enabled && (status.error || !status.receivers.length);
        note.className = isIneffective ? "ineffective" : "";
        note.replaceChildren(...audience(status, session), lock ? el("small", {}, lock) : "");
        if (!status.enabled || !status.learning) return;
        poll = setTimeout(() => signal.aborted || request("GET"), learningPollMilliseconds);
    }

    /** @param {string} method */
    async function request(method) {
        clearTimeout(poll);
        const turn = ++latest;
        try {
            const status = await (await send(`${errorsPath}/notifications`, { method })).json();
            if (turn === latest) show(status);
        } catch (error) {
            const { message } = /** @type {Error} */ (error);
            const text = `Cannot ${method === "GET" ? "read" : "change"} this setting: ${message}`;
            note.replaceChildren(problem(text, () => request(method)));
        }
    }

    await request("GET");
    return box;
}
