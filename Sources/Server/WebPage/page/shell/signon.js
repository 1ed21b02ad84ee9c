// Single sign-on: the authorization code flow with PKCE. The server talks to the provider, and this tab keeps the tokens.
import {authorizationKey, credentials, request, sessionName, signOnKey} from "../common/api.js";
import {kept} from "../common/state.js";

/**
 * @typedef {{token: string, refreshToken: string, refreshAt: number, expires: number}} Tokens times are in milliseconds
 * @typedef {{state: string, verifier: string, hash: string}} Flow a sign-in that is under way, and the view to return to
 * @typedef {{tokens?: Tokens, flow?: Flow, attempted?: number, problem?: string}} Stored
 */

const marginMax = 30_000, retryInterval = 5000, automaticInterval = 60_000;
/// Set while this browser is signed in: a new tab then signs in without a click, and all tabs sign out together.
const signedInName = `signed-in${location.pathname}`;
const redirect = location.origin + location.pathname;

/** @type {Stored} */
let stored = JSON.parse(sessionStorage.getItem(signOnKey) ?? "{}");
/** @type {Promise<void> | null} */
let refreshing = null;

/** @param {Stored} next */
function store(next) {
    if (stored.tokens && !next.tokens) credentials.authorization = "";
    stored = next;
    sessionStorage.setItem(signOnKey, JSON.stringify(next));
    credentials.renew = next.tokens ? renew : null;
    if (next.tokens) credentials.authorization = `Bearer ${next.tokens.token}`;
}

/** @type {(step: string, form: Record<string, string>) => Promise<any>} */
const post = async (step, form) => (await request(`sigyn/api/v1/sign-on/${step}`, {form})).json();

/** @param {unknown} error */
const messageOf = (error) => /** @type {Error} */ (error).message;

/** @type {(form: Record<string, string>) => Promise<Tokens>} */
async function redeem(form) {
    const start = Date.now();
    const {token, refreshToken, expiresSeconds} = await post("token", form);
    const lifetime = expiresSeconds * 1000;
    return {token, refreshToken, expires: start + lifetime, refreshAt: start + lifetime - Math.min(lifetime / 2, marginMax)};
}

/** @param {Tokens} tokens */
async function refresh(tokens) {
    try {
        const fresh = await redeem({refresh_token: tokens.refreshToken});
        // The user may have signed out meanwhile.
        if (stored.tokens === tokens) store({attempted: stored.attempted, tokens: fresh});
    } catch (error) {
        if (stored.tokens !== tokens) return;
        // The token stays in use until it expires. Only a rejected refresh token is given up.
        const isRejected = /** @type {{status?: number}} */ (error).status === 400;
        const remaining = isRejected ? {...tokens, refreshToken: ""} : {...tokens, refreshAt: Date.now() + retryInterval};
        store({...stored, tokens: remaining, problem: isRejected ? "" : messageOf(error)});
    }
}

/// Refreshes a token that is about to expire. Concurrent requests share one refresh, because a refresh token may work only once.
async function renew() {
    const {tokens} = stored;
    if (!tokens?.refreshToken || Date.now() < tokens.refreshAt) return;
    refreshing ??= refresh(tokens).finally(() => { refreshing = null; });
    await refreshing;
}

/** @param {URLSearchParams} response the provider's redirect */
async function finish(response) {
    const {flow} = stored, isOwn = flow?.state === response.get("state");
    // The code must not stay in the history.
    history.replaceState(null, "", redirect + (isOwn ? flow?.hash : location.hash));
    if (!flow || !isOwn) return store({...stored, problem: stored.tokens ? "" : "This sign-in was not started in this tab. Try again."});
    const attempted = Date.now(), code = response.get("code");
    if (!code) return store({attempted, problem: `The identity provider rejected the sign-in: ${response.get("error_description") ?? response.get("error")}`});
    try {
        store({attempted, tokens: await redeem({code, verifier: flow.verifier, redirect_uri: redirect})});
        sessionStorage.removeItem(authorizationKey);
        kept.set(sessionName, "");
        kept.set(signedInName, true);
    } catch (error) { store({attempted, problem: messageOf(error)}); }
}

/// Takes up this tab's tokens, or completes the sign-in from which the browser has returned.
export async function resume() {
    store(stored);
    const response = new URLSearchParams(location.search);
    if (response.has("state")) await finish(response);
}

/// Leaves for the provider.
export async function start() {
    const {url, state, verifier} = await post("authorize", {redirect_uri: redirect});
    store({attempted: Date.now(), flow: {state, verifier, hash: location.hash}});
    location.assign(url);
}

/// Why the last sign-in or refresh has failed; empty if it has not.
export const problem = () => stored.problem ?? "";

/// Whether to sign in without a click. Not after a failure or a recent attempt, which could loop.
export const isAutomatic = () => kept.get(signedInName, false) && !problem() && Date.now() - (stored.attempted ?? 0) > automaticInterval;

/// Drops the tokens, before a password takes their place. The sign-in form shows the problem.
export const forget = (problem = "") => store({problem});

/// Also ends the session at the provider, where the next click would otherwise sign in again.
export async function signOut() {
    await refreshing;
    const {token = "", refreshToken = ""} = stored.tokens ?? {};
    forget();
    kept.set(signedInName, false);
    try {
        const {url, warnings} = await post("sign-out", {token, refresh_token: refreshToken, redirect_uri: redirect});
        store({problem: warnings.join(" ")});
        if (url) return location.assign(url);
    } catch (error) { store({problem: `You are signed out here, but not at the identity provider: ${messageOf(error)}`}); }
    location.reload();
}

addEventListener("storage", () => {
    if (!stored.tokens || kept.get(signedInName, true)) return;
    forget();
    location.reload();
});
