// The page of a setup link, which makes an administrator, and of a user's invitation.
import { Refusal, request } from "../common/api.js";
import { el } from "../common/dom.js";
import { keepSession } from "../shell/session.js";
import { alone } from "../shell/states.js";
import { newPassword } from "./account.js";
import { startGuide } from "./checklist.js";
import { field, form, input } from "./forms.js";
import { action, messageOf, styles } from "./parts.js";

/** @typedef {{user: string | null, open: boolean, warnings: string[]}} Link */

/** @type {(secret: string, options?: object) => Promise<any>} */
async function call(secret, options) {
    const more = { Authorization: `Bearer ${encodeURI(secret)}` };
    return (await request("sigyn/api/v1/setup", { ...options, more })).json();
}

/** @param {Link} link */
function introduction({ user, open }) {
    if (user) return "Choose a password for your account.";
    if (!open) return "Create an administrator, or name an existing one to reset their password.";
    return "Create your account. As the administrator, you then connect logs and invite others.";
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
        if (link.open) startGuide();
        history.replaceState(null, "", isInvited ? "#" : "#/admin");
        await begin();
    };
    const cautions = link.warnings.map((text) => el("p", { class: "caution" }, text));
    const fields = [field("User name", user), newPassword("Password"), cautions];
    const submit = isInvited ? "Set password" : "Create administrator";
    const content = form(fields, { submit, run });
    alone("Welcome to Sigyn", el("p", {}, introduction(link)), content);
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
