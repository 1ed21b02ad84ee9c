// The sign-in form: single sign-on, a password or a token.
import {credentials, request} from "../common/api.js";
import {el, notice} from "../common/dom.js";
import {usePassword, useToken} from "./session.js";
import * as signOn from "./signon.js";
import {alone, askTenant} from "./states.js";

/** @param {() => void} done */
function passwordForm(done) {
    const user = el("input", {id: "user", name: "username", autocomplete: "username", autocapitalize: "off", spellcheck: "false"});
    const password = el("input", {id: "password", name: "password", type: "password", autocomplete: "current-password", required: true});
    const keep = el("input", {type: "checkbox", checked: true});
    const button = el("button", {class: "strong"}, "Sign in");
    const onsubmit = async (/** @type {Event} */ event) => {
        event.preventDefault();
        button.disabled = true;
        try {
            if (user.value.trim()) await usePassword(user.value.trim(), password.value, keep.checked);
            else if (/\s/.test(password.value.trim())) throw new Error("Enter your user name: this is not a token.");
            else useToken(password.value.trim(), keep.checked);
            user.value = password.value = "";
            done();
        } catch (error) {
            document.querySelector("#state .wrong")?.replaceChildren(/** @type {Error} */ (error).message);
            password.select();
        }
        button.disabled = false;
    };
    const risk = location.pathname === "/" ? "" : " (other applications on this host can then use your sign-in)";
    return el("form", {onsubmit},
        el("label", {}, "User", user), el("label", {}, "Password or token", password),
        el("label", {class: "tick"}, keep, `Stay signed in${risk}`),
        button,
        el("p", {}, "Forgot your password? An administrator can reset it. If that is you, run ",
            el("code", {}, "sigyn setup-link"), " on the server."));
}

/** @returns {Promise<{singleSignOn: boolean, passwords: boolean, awaitsSetup?: boolean}>} */
async function methods() {
    try {
        return await (await request("sigyn/api/v1/sign-on")).json();
    } catch {
        // The 401 may come from a proxy, which then protects this route too.
        return {singleSignOn: false, passwords: true};
    }
}

/**
 * @param {{status: number, message: string}} refusal the server's response
 * @param {() => void} done called with a password or token in place
 */
async function signIn({status, message}, done) {
    const {singleSignOn, passwords, awaitsSetup} = await methods();
    if (awaitsSetup) {
        return alone("Set up Sigyn", el("p", {}, "This server is closed until it has an administrator. Run ", el("code", {}, "sigyn setup-link"),
            " on its host or in its container, and open the link. For a package, run ", el("code", {}, "sudo sigyn init"), " instead."));
    }
    const hasPassword = Boolean(credentials.authorization) && !credentials.renew;
    const problem = el("p", {class: "wrong", role: "alert"}, signOn.problem() || (credentials.authorization ? message : ""));
    // The user may already be typing into the form of the last attempt.
    const form = document.getElementById("password")?.closest("form") ?? passwordForm(done);
    const input = /** @type {HTMLElement} */ (form.querySelector(":focus") ?? form.querySelector("input"));
    if (!singleSignOn) {
        alone("Sign in", el("p", {}, "With a token, leave the user empty."), problem, form);
        return input.focus();
    }
    const start = () => signOn.start().catch((error) => { problem.textContent = error.message; });
    const button = el("button", {type: "button", class: "strong", onclick: start}, "Sign in with single sign-on");
    const isOtherUser = status === 403 && Boolean(credentials.renew);
    alone("Sign in", el("p", {}, isOtherUser ? "Sign out first to use another account." : "Use your organization's account."), problem,
        el("div", {class: "choices"}, isOtherUser ? el("button", {type: "button", class: "strong", onclick: signOn.signOut}, "Sign out") : button),
        passwords && el("details", {open: hasPassword}, el("summary", {}, "Use a password or token"), form));
    (hasPassword ? input : button).focus();
    if (status === 401 && !hasPassword && signOn.isAutomatic()) await start();
}

/**
 * Asks for what a request with status 401 or 403 has lacked. The address stays, so its page opens afterwards.
 * @param {{status: number, message: string}} refusal
 * @param {import("../app.js").App} app
 */
export async function askAccess(refusal, {connecting, selectTenant, begin}) {
    const ask = () => {
        notice("");
        return signIn(refusal, begin);
    };
    if (refusal.status === 403) return notice(refusal.message, ask, "Sign in as another user");
    return /no org id/.test(refusal.message) ? askTenant((await connecting).tenants, selectTenant) : ask();
}
