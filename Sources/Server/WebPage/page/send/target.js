// What a snippet is made for, and how its values are quoted.

/**
 * @typedef {keyof typeof import("./fields.js").fields} FieldName
 * @typedef {Record<FieldName | "tenant", string>} Target `url` has no final slash; `token` and
 *     `tenant` may be empty
 * @typedef {{label: string, text: string}} Block `label` says where to paste it
 * @typedef {object} Snippet
 * @property {string} title
 * @property {string} note
 * @property {string} manual
 * @property {(target: Target) => FieldName[]} asks
 * @property {(target: Target) => Block[]} blocks
 * @property {(target: Target) => string[]} [checks] what to check if nothing arrives
 * @property {(target: Target) => import("./arrival.js").Sender} [sender] the expected label; by
 *     default the service, if `asks` has it
 * @property {boolean} [isRemote] whether the sender never runs on the server's machine
 */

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

/** @type {(url: string) => boolean} whether the address is of no use on another machine */
export const isLoopback = (url) => /^https?:\/\/(localhost|127\.[\d.]+|\[::1\])(:|\/|$)/i.test(url);

/** @param {Target} target the address of Loki's push API, in the parts that Fluent Bit takes */
export function lokiAddress({ url }) {
    const { protocol, hostname, port, pathname } = new URL(`${url}/loki/api/v1/push`);
    const hasTLS = protocol === "https:";
    const host = hostname.replace(/[[\]]/g, "");
    return { host, port: port || (hasTLS ? "443" : "80"), path: pathname, hasTLS };
}
