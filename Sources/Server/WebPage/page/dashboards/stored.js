// A team's own dashboards, as the server stores them.
import {send} from "../common/api.js";
import {auditTenant, scope} from "../common/state.js";

/**
 * @typedef {{title: string, query: string, order?: string, columns?: string}} OwnPanel `query` as typed
 * @typedef {{id: string, name: string, panels: OwnPanel[], updated: string, editable: boolean}} Board
 */

const path = "sigyn/api/v1/dashboards";

/** Dashboards belong to one tenant. */
export const hasBoards = () => scope.tenant !== auditTenant && !scope.tenant.includes("|");

/** @type {(signal?: AbortSignal) => Promise<{dashboards: Board[], warnings: string[]}>} */
export const listBoards = async (signal) => (hasBoards() ? (await send(path, {signal})).json() : {dashboards: [], warnings: []});

/**
 * Rejects with status 409 if another user has changed the dashboard since `updated`.
 * @param {{name: string, panels: OwnPanel[], updated?: string}} board without `updated`, it is new
 * @returns {Promise<Board>}
 */
export async function saveBoard({name, panels, updated = ""}) {
    const body = JSON.stringify({name, panels, replaces: updated});
    return (await send(path, {method: "POST", body, type: "application/json"})).json();
}

/** @param {Board} board */
export const deleteBoard = ({id}) => send(`${path}/${encodeURIComponent(id)}`, {method: "DELETE"});
