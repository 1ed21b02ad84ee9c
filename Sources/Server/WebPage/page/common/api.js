// Requests to the server that the page came from. Addresses are relative, so that the page also works below a path.
import {kept} from "./state.js";

export class Refusal extends Error {
    constructor(status, message) {
        super(message.trim());
        this.status = status;
    }
}

export const authorizationKey = `sigyn-authorization${location.pathname.replace(/^\/$/, "")}`;
export const sessionName = `session${location.pathname}`;
export const signOnKey = `sigyn-sign-on${location.pathname}`;
/**
 * What is sent with each request.
 * @type {{authorization: string, tenant: string, renew: (() => Promise<void>) | null}} `renew` refreshes a token of single sign-on when it is due
 */
export const credentials = {authorization: sessionStorage.getItem(authorizationKey) ?? kept.get(sessionName, ""), tenant: "", renew: null};

// All tabs sign in and out together.
addEventListener("storage", ({key, oldValue, newValue}) => {
    const [before, now] = [oldValue, newValue].map((text) => text ?? '""');
    if (key === `sigyn-${sessionName}` && before !== now && before === JSON.stringify(credentials.authorization)) location.reload();
});

const waiting = {requests: 0, since: 0};

/** The seconds for which requests have waited without a response to any of them; 0 while that is no cause for concern. */
export function silentSeconds() {
    const seconds = Math.floor((performance.now() - waiting.since) / 1000);
    return waiting.requests && seconds >= 20 ? seconds : 0;
}

const P = "loki/api/v1/";

export function headers() {
    const all = {"X-Sigyn-Page": "1"};
    if (credentials.authorization) all.Authorization = credentials.authorization;
    if (credentials.tenant) all["X-Scope-OrgID"] = credentials.tenant;
    return all;
}

/**
 * @typedef {{method?: string, form?: object, body?: string, type?: string, signal?: AbortSignal, more?: Record<string, string>,
 *     isForAllTenants?: boolean}} Options
 */

/**
 * Rejects with a `Refusal` (status 0 if the server cannot be reached), or with an AbortError.
 * @param {string} path
 * @param {Options} [options]
 */
export async function send(path, options = {}) {
    if (credentials.renew) await credentials.renew();
    const own = headers();
    if (options.isForAllTenants) delete own["X-Scope-OrgID"];
    return request(path, {...options, more: {...own, ...options.more}});
}

/**
 * The same without credentials and tenant.
 * @param {string} path
 * @param {Options} [options]
 */
export async function request(path, {method = "GET", form, body, type, signal, more} = {}) {
    const request = {method, signal, headers: {"X-Sigyn-Page": "1", ...more}, credentials: "same-origin", cache: "no-store", redirect: "manual"};
    if (form) {
        request.method = "POST";
        request.body = new URLSearchParams(Object.entries(form).flatMap(([name, value]) => [value ?? []].flat().map((one) => [name, one])));
    } else if (body !== undefined) {
        request.body = body;
        request.headers["Content-Type"] = type;
    }
    let answer;
    if (!waiting.requests) waiting.since = performance.now();
    waiting.requests++;
    try {
        answer = await fetch(path, request);
        waiting.since = performance.now();
    } catch (error) {
        if (error.name === "AbortError") throw error;
        throw new Refusal(0, "The server does not respond.");
    } finally {
        waiting.requests--;
    }
    if (answer.ok) return answer;
    // A load balancer redirects to its identity provider, which only a whole page can visit.
    if (answer.type === "opaqueredirect") throw new Refusal(302, "The proxy redirects this request; its session may have ended. Reload the page.");
    const text = await answer.text();
    // Sigyn's errors are plain text; an HTML page comes from a proxy.
    const isPage = /html/.test(answer.headers.get("Content-Type"));
    throw new Refusal(answer.status, (!isPage && text) || `The ${isPage ? "proxy" : "server"} responded with ${`${answer.status} ${answer.statusText}`.trim()}.`);
}

export const getJSON = async (path, signal) => (await send(P + path, {signal})).json();
/** @type {(path: string, form: object, signal?: AbortSignal, more?: Record<string, string>) => Promise<any>} */
export const postJSON = async (path, form, signal, more) => (await send(P + path, {form, signal, more})).json();

/// Headers for counts that only accompany the user's query, so that usage does not report their streams as queried.
export const incidental = {"X-Sigyn-Incidental": "1"};

export const series = async (path, form, signal, more = {}) => seriesOf(await postJSON(path, form, signal, more));

/// Series as `{labels, points: [[seconds, number]]}`; one point each for an instant query.
function seriesOf(answer) {
    const {resultType, result} = answer.data;
    const warnings = answer.warnings ?? [];
    if (resultType === "scalar") return {series: [{labels: {}, points: [[result[0] / 1000, Number(result[1])]]}], warnings, stats: answer.data.stats};
    return {
        series: result.map(({metric, values, value}) => ({labels: metric, points: (values ?? [value]).map(([at, text]) => [at, Number(text)])})),
        warnings, stats: answer.data.stats,
    };
}

/**
 * @typedef {{query: string, kind: string, field?: string, parsers?: string, value?: string[], limit?: number, stages?: number}} Count
 *     the parameters of the counts route, which writes the query
 */

/** @type {(form: Count & Record<string, unknown>, signal?: AbortSignal, more?: Record<string, string>) => Promise<any>} */
export const requestCounts = async (form, signal, more) => (await send("sigyn/api/v1/counts", {form, signal, more})).json();

/** @type {(...all: Parameters<typeof requestCounts>) => Promise<{labels: Record<string, string>, points: number[][]}[]>} */
export const countSeries = async (form, signal, more) => seriesOf(await requestCounts(form, signal, more)).series;

/**
 * Counts once, over a whole range.
 * @param {{from: bigint, to: bigint}} range
 * @param {Count} count
 * @param {AbortSignal} [signal]
 * @param {Record<string, string>} [headers]
 * @returns {Promise<{labels: Record<string, string>, value: number}[]>}
 */
export async function countRange({from, to}, count, signal, headers) {
    const found = await countSeries({...count, window: ((to - from + 999_999n) / 1_000_000n) * 1_000_000n, time: to - 1n}, signal, headers);
    return found.map(({labels, points}) => ({labels, value: points[0][1]}));
}
