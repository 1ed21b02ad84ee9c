// The page of a setup link, which makes an administrator or resets a password, and of an invitation.
import { Refusal, request } from "../common/api.js";
import { el } from "../common/dom.js";
import { keepSession } from "../shell/session.js";
import { alone } from "../shell/states.js";
import { newPassword } from "./account.js";
import { startGuide } from "./checklist.js";
import { field, form, input } from "./forms.js";
import { action, api, messageOf, sentence, styles } from "./parts.js";

/** @typedef {{user: string | null, first: boolean, warnings: string[]}} Link */

/** @type {(secret: string, options?: object) => Promise<any>} */
async function call(secret, options) {
    const more = { Authorization: `Bearer ${encodeURI(secret)}` };
    return (await request("sigyn/api/v1/setup", { ...options, more })).json();
}

/** @param {Link} link */
function introduction({ user, first }) {
    if (user) return "Choose a password for your account.";
    if (first)
        return "Create your account. As the administrator, you then connect logs and invite others.";
    return (
        "Enter an existing user's name to reset their password; their role does not change. " +
        "A new name creates an administrator. This link works once."
    );
}

/** @param {string} text */
const caution = (text) => el("p", { class: "caution" }, sentence(text));

/** @type {(warnings: string[], begin: () => Promise<void>) => void} */
function showWarnings(warnings, begin) {
    const proceed = action("Continue to Sigyn", begin, { kind: "strong" });
    const buttons = el("div", { class: "buttons" }, proceed);
    alone("The password is set", el("div", { class: "form" }, warnings.map(caution), buttons));
    proceed.focus();
}

/** @type {(secret: string, link: Link, begin: () => Promise<void>) => void} */
function showForm(secret, link, begin) {
    const isInvited = Boolean(link.user);
    const attributes = { value: link.user, readonly: isInvited, required: true };
    const user = input("user", { ...attributes, autocomplete: "username" });
    const run = async (/** @type {import("./forms.js").Values} */ { password }) => {
        const name = isInvited ? undefined : user.value.trim();
        const body = JSON.stringify({ user: name, password });
        const login = await call(secret, { method: "POST", body, type: "application/json" });
        keepSession(login);
        if (link.first) startGuide();
        // The link is used up, so a failure here must not return to the form.
        const session = isInvited ? null : await api("session").catch(() => null);
        history.replaceState(null, "", session?.manages ? "#/admin" : "#");
        /** @type {string[]} */
        const warnings = login.warnings ?? [];
        const unread = warnings.filter((text) => !link.warnings.includes(text));
        if (unread.length) showWarnings(unread, begin);
        else await begin();
    };
    const cautions = link.warnings.map(caution);
    const fields = [field("User name", user), newPassword("Password"), cautions];
    const submit = link.first && !isInvited ? "Create administrator" : "Set password";
    const content = form(fields, { submit, run });
    const title = link.first || isInvited ? "Welcome to Sigyn" : "Recover access";
    alone(title, el("p", {}, introduction(link)), content);
    content.querySelectorAll("input")[isInvited ? 1 : 0].focus();
}

/** @type {(secret: string, begin: () => Promise<void>) => Promise<void>} */
export async function showSetup(secret, begin) {
    await styles;
    try {
        showForm(secret, await call(secret), begin);
    } catch (error) {
        if (!(error instanceof Refusal) || error.status !== 401) {
            const retry = action("Try again", () => showSetup(secret, begin));
            return alone("Cannot open this link", el("p", {}, messageOf(error)), retry);
        }
        const advice = [
            "It was used, has expired, or was replaced. Ask an administrator for a new one, or run ",
            el("code", {}, "sigyn setup-link"),
            " on the server.",
        ];
        const proceed = action("Continue to Sigyn", begin, { kind: "strong" });
        alone("This link no longer works", el("p", {}, advice), proceed);
    }
}
