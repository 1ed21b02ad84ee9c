// Where the browser keeps a sign-in with a password or token, and how it ends.
import { authorizationKey, credentials, Refusal, request, sessionName } from "../common/api.js";
import { toast } from "../common/dom.js";
import { kept } from "../common/state.js";
import * as signOn from "./signon.js";

/** @typedef {"browser" | "tab" | "page"} Lifetime */

/** @type {(authorization: string, lifetime: Lifetime) => void} */
function keep(authorization, lifetime) {
    signOn.forget();
    credentials.authorization = authorization;
    sessionStorage.removeItem(authorizationKey);
    if (lifetime === "tab") sessionStorage.setItem(authorizationKey, authorization);
    kept.set(sessionName, lifetime === "browser" ? authorization : "");
}

/** @type {(login: {token: string}, isLasting?: boolean) => void} */
export const keepSession = ({ token }, isLasting = true) =>
    keep(`Bearer ${token}`, isLasting ? "browser" : "tab");

/** @type {(token: string, isLasting: boolean) => void} it may never expire, so it stays in its tab */
export const useToken = (token, isLasting) => keep(`Bearer ${token}`, isLasting ? "tab" : "page");

/** @type {(username: string, password: string, isLasting: boolean) => Promise<void>} */
export async function usePassword(username, password, isLasting) {
    try {
        const form = { username, password };
        const response = await request("sigyn/api/v1/sign-on/token", { form });
        keepSession(await response.json(), isLasting);
    } catch (error) {
        if (!(error instanceof Refusal) || [0, 400, 429].includes(error.status)) throw error;
        // The password is a proxy's, or the server cannot store a session but still serves logs.
        const isOutage = error.status >= 500;
        const bytes = new TextEncoder().encode(`${username}:${password}`);
        const encoded = btoa(String.fromCharCode(...bytes));
        keep(`Basic ${encoded}`, isLasting && !isOutage ? "tab" : "page");
        if (isOutage) toast("Cannot store a session: this sign-in lasts until you reload");
    }
}

/** The browser forgets the session even if the server cannot revoke it, and then says so. */
export async function signOut() {
    if (credentials.renew) return signOn.signOut();
    const [scheme, token] = credentials.authorization.split(" ");
    keep("", "page");
    try {
        if (scheme === "Bearer")
            await request("sigyn/api/v1/sign-on/sign-out", { form: { token } });
    } catch (error) {
        const { status, message } = /** @type {Refusal} */ (error);
        const isSession = ![400, 401, 404].includes(status);
        if (isSession) signOn.forget(`Signed out here, but cannot revoke the session: ${message}`);
    }
    // Nothing of what was read stays in the page.
    location.reload();
}
