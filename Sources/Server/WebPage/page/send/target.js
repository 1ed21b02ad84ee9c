// What a snippet is made for, and how its values are quoted.

/**
 * @typedef {{url: string, token: string, tenant: string, service: string, files: string}} Target
 *     `url` has no final slash; `token` and `tenant` may be empty
 * @typedef {{title: string, note: string, manual: string, label: string,
 *     asks: ("service" | "files")[], text: (target: Target) => string}} Snippet
 */

/** Valid values. None has a `$`, which agents and PHP expand even in quotes. */
export const patterns = {
    url: String.raw`https?://[\w.:\[\]\-]+(/[\w.~%\/\-]*)?`,
    token: String.raw`[\w.~+\/=\-]+`,
    tenant: String.raw`[\w!.*'\(\)\-]+`,
    service: String.raw`[\p{L}\w.\-]+`,
    files: "/[^$]+",
};

/** @type {(text: string) => string} a string in YAML, and in each language that has a snippet */
export const quoted = (text) => JSON.stringify(text);

/** @type {(text: string) => string} */
export const shellWord = (text) => `'${text.replaceAll("'", "'\\''")}'`;

/** @type {(...parts: (string | string[] | false)[]) => string} leaves out empty parts */
export const lines = (...parts) => parts.flat().filter(Boolean).join("\n");

/** @type {(target: Target) => string[][]} names and values */
export function headers({ token, tenant }) {
    const all = { Authorization: token && `Bearer ${token}`, "X-Scope-OrgID": tenant };
    return Object.entries(all).filter(([, value]) => value);
}

/** @type {(target: Target, separator?: string) => string} as a literal of a dictionary */
export function headerMap(target, separator = ": ") {
    const pairs = headers(target).map((pair) => pair.map(quoted).join(separator));
    return `{${pairs.join(", ")}}`;
}

/** @type {(target: Target) => string} the route for plain lines */
export const pushURL = ({ url, service }) =>
    `${url}/sigyn/api/v1/push?service=${encodeURIComponent(service)}`;
