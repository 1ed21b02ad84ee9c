// A team's own dashboards, as the server stores them.
import { send } from "../common/api.js";
import { auditTenant, scope } from "../common/state.js";

/**
 * @typedef {{title: string, query: string, width?: string, unit?: string, order?: string,
 *     columns?: string}} Panel `query` as typed
 * @typedef {{id: string, name: string, panels: Panel[], editable: boolean, updated?: string,
 *     author?: string, createdBy?: string, description?: string, note?: unknown}} Board
 *     one that comes with Sigyn has a `description`
 */

const path = "sigyn/api/v1/dashboards";

/** @type {(board: {author?: string, createdBy?: string}) => string} */
export function authorsOf({ author, createdBy }) {
    if (createdBy) return `created by ${createdBy}, last changed by ${author}`;
    return author ? `created by ${author}` : "";
}

/** Dashboards belong to one tenant. */
export const hasBoards = () => scope.tenant !== auditTenant && !scope.tenant.includes("|");

/** @type {(signal?: AbortSignal) => Promise<{dashboards: Board[], warnings: string[]}>} */
export const listBoards = async (signal) =>
    hasBoards() ? (await send(path, { signal })).json() : { dashboards: [], warnings: [] };

/**
 * Rejects with status 409 if the name is taken, or another user has changed the dashboard since
 * `updated`.
 * @param {{name: string, panels: Panel[], id?: string, updated?: string}} board new without an `id`
 * @returns {Promise<Board>}
 */
export async function saveBoard({ id, name, panels, updated = "" }) {
    const body = JSON.stringify({ name, panels, edits: id, replaces: updated });
    return (await send(path, { method: "POST", body, type: "application/json" })).json();
}

/** @param {Board} board */
export const deleteBoard = ({ id }) =>
    send(`${path}/${encodeURIComponent(id)}`, { method: "DELETE" });
