// Requests to the server that the page came from. Addresses are relative, so that the page also works below a path.

export class Refusal extends Error {
    constructor(status, message) {
        super(message.trim());
        this.status = status;
    }
}

export const authorizationKey = `sigyn-authorization${location.pathname.replace(/^\/$/, "")}`;
/// What is sent with each request; passwords stay in memory unless the tab may keep them.
export const credentials = {authorization: sessionStorage.getItem(authorizationKey) ?? "", tenant: ""};

const P = "loki/api/v1/";

export function headers() {
    const all = {"X-Sigyn-Page": "1"};
    if (credentials.authorization) all.Authorization = credentials.authorization;
    if (credentials.tenant) all["X-Scope-OrgID"] = credentials.tenant;
    return all;
}

/**
 * Rejects with a `Refusal` (status 0 if the server cannot be reached), or with an AbortError.
 * @param {string} path
 * @param {{method?: string, form?: object, body?: string, type?: string, signal?: AbortSignal, more?: Record<string, string>}} options
 */
export async function send(path, {method = "GET", form, body, type, signal, more} = {}) {
    const request = {method, signal, headers: {...headers(), ...more}, credentials: "same-origin", cache: "no-store"};
    if (form) {
        request.method = "POST";
        request.body = new URLSearchParams(Object.entries(form).filter(([, value]) => value != null));
    } else if (body !== undefined) {
        request.body = body;
        request.headers["Content-Type"] = type;
    }
    let answer;
    try {
        answer = await fetch(path, request);
    } catch (error) {
        if (error.name === "AbortError") throw error;
        throw new Refusal(0, "The server does not respond.");
    }
    if (answer.ok) return answer;
    const text = await answer.text();
    // Sigyn's errors are plain text; an HTML page comes from a proxy.
    const isPage = /html/.test(answer.headers.get("Content-Type"));
    throw new Refusal(answer.status, (!isPage && text) || `The ${isPage ? "proxy" : "server"} responded with ${`${answer.status} ${answer.statusText}`.trim()}.`);
}

export const getJSON = async (path, signal) => (await send(P + path, {signal})).json();
/** @type {(path: string, form: object, signal?: AbortSignal) => Promise<any>} */
export const postJSON = async (path, form, signal) => (await send(P + path, {form, signal})).json();

/// Series as `{labels, points: [[seconds, number]]}`; one point each for an instant query.
export async function series(path, form, signal) {
    const answer = await postJSON(path, form, signal);
    const {resultType, result} = answer.data;
    const warnings = answer.warnings ?? [];
    if (resultType === "scalar") return {series: [{labels: {}, points: [[result[0] / 1000, Number(result[1])]]}], warnings, stats: answer.data.stats};
    return {
        series: result.map(({metric, values, value}) => ({labels: metric, points: (values ?? [value]).map(([at, text]) => [at, Number(text)])})),
        warnings, stats: answer.data.stats,
    };
}
