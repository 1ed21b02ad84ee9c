// The server's error routes.
import { send } from "../common/api.js";
import { byId } from "../common/dom.js";
import { short } from "../common/text.js";

/**
 * @typedef {{service: string, fingerprint: string, variant: string, term: string, title: string,
 *     state: string, muted: boolean, folded: number, resolved: string | null, count: number,
 *     trend: number[], firstSeen: string, lastSeen: string, firstVersion: string,
 *     lastVersion: string, environments: string[], newIn: string[], headline: string, template: string,
 *     exception: string, place: string, function: string}} Group
 * @typedef {{groups: Group[], total: number, counts: Record<string, number>,
 *     services: string[], warnings: string[]}} Listing
 * @typedef {{field: string, lines: number, isSample: boolean, distinct: number,
 *     values: {value: string, count: number}[]}} Affected
 * @typedef {{group: Group, start: string, end: string, variants: Group[],
 *     affected: Record<string, Affected>, warnings: string[]}} Detail
 * @typedef {{entry: import("../logql/search.js").Entry, at: string, older: string | null,
 *     newer: string | null, secrets: string[], warnings: string[]}} Occurrence
 * @typedef {{name?: string, permissions?: string[]}} Session
 */

export const errorsPath = "sigyn/api/v1/errors";
/** The server's limit for one page of the list, and for one change. */
export const groupsMax = 1000;

/** @type {(session: Session, permission: string) => boolean} */
export const may = ({ name, permissions = [] }, permission) =>
    !name || permissions.includes(permission) || permissions.includes("admin");

/**
 * The first `count` groups.
 * @param {{query: string, start: bigint, end: bigint, state: string, sort: string,
 *     earlier?: boolean}} question `earlier` adds the errors from before the range
 * @param {number} count
 * @param {AbortSignal} signal
 * @returns {Promise<Listing>}
 */
export async function loadGroups(question, count, signal) {
    /** @type {Map<string, Group>} late lines can move a group to another page */
    const groups = new Map();
    for (let offset = 0; ; offset += groupsMax) {
        const limit = Math.min(groupsMax, count - offset);
        const response = await send(errorsPath, { form: { ...question, offset, limit }, signal });
        /** @type {Listing} */
        const page = await response.json();
        for (const group of page.groups) groups.set(group.term, group);
        const isComplete = offset + limit >= Math.min(count, page.total);
        if (isComplete) return { ...page, groups: [...groups.values()] };
    }
}

/** @type {(route: string, given: Record<string, string>, signal?: AbortSignal) => Promise<any>} */
async function get(route, given, signal) {
    const response = await send(`${errorsPath}/${route}?${new URLSearchParams(given)}`, { signal });
    return response.json();
}

/**
 * @type {(term: string, range: {from: bigint, to: bigint}, signal?: AbortSignal) => Promise<Detail>}
 */
export const loadDetail = (term, { from, to }, signal) =>
    get("group", { group: term, start: `${from}`, end: `${to}` }, signal);

/**
 * `at` is "newest", "oldest", a cursor or a time.
 * @type {(term: string, at: string, signal: AbortSignal) => Promise<Occurrence>}
 */
export async function loadOccurrence(term, at, signal) {
    const found = await get("occurrence", { group: term, at }, signal);
    return { ...found, entry: { ...found.entry, text: found.entry.line } };
}

/** @type {(route: string, isOn: boolean, groups: Group[]) => Promise<unknown>} */
export function changeGroups(route, isOn, groups) {
    const form = new URLSearchParams(groups.map(({ term }) => ["group", term]));
    if (!isOn) form.set("undo", "true");
    const type = "application/x-www-form-urlencoded";
    return send(`${errorsPath}/${route}`, { method: "POST", body: `${form}`, type });
}

/** @param {number} count of the errors that are new or have returned */
export function showUnseen(count) {
    const link = byId("errors");
    link.children[0].textContent = count ? short(count) : "";
    link.title = link.ariaLabel = count ? `Errors: ${count} new` : "Errors";
}
