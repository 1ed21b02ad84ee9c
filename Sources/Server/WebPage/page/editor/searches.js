// Saved searches: on the server for the whole tenant, or in the browser for a user who may not write there.
import {send} from "../common/api.js";
import {auditTenant, kept, scope} from "../common/state.js";
import {searchSetting} from "../common/links.js";

/**
 * @typedef {{name: string, query: string, columns: string[] | null, split: string, order: string, range?: string, id?: string, author?: string, editable?: boolean}} Saved
 *     only those on the server have an ID; `range` is as typed in the time box
 * @typedef {{multiTenant?: boolean, name?: string, permissions?: string[]}} Session
 */

const path = "sigyn/api/v1/searches";

/**
 * Any client can store a search, so its view is checked like a link.
 * @param {Saved & {view: Record<string, string>}} stored
 * @returns {Saved}
 */
const fromServer = ({id, name, query, author, editable, view: {columns, split, order, range}}) =>
    ({id, name, query, author, editable, range, columns: columns?.split(",").filter(Boolean) ?? null, split: searchSetting("split", split), order: searchSetting("order", order)});

export class Searches {
    /** @type {Saved[]} */
    shared = [];
    /** @type {string[]} */
    warnings = [];

    /** @param {Session} session */
    constructor(session) {
        this.session = session;
        this.canShare = scope.tenant !== auditTenant && (!session.name || Boolean(session.permissions?.includes("rules")));
    }

    /** @returns {Saved[]} */
    get local() { return kept.get("saved", []); }

    async load() {
        if (scope.tenant === auditTenant) return;
        await this.#list();
        // The browser's searches belong to no tenant, so with several tenants the user shares each where it belongs.
        if (this.canShare && !this.session.multiTenant) for (const saved of this.local) await this.share(saved);
    }

    async #list() {
        const {searches, warnings = []} = await (await send(path)).json();
        this.shared = searches.map(fromServer);
        this.warnings = warnings;
    }

    /** @param {Saved} saved replaces the one with the same name */
    async save(saved) {
        const {name, query, columns, split, order, range} = saved;
        if (!this.canShare) return kept.set("saved", [...this.local.filter((other) => other.name !== name), saved].sort((a, b) => a.name.localeCompare(b.name)));
        const body = JSON.stringify({name, query, view: {columns: columns?.join(","), split, order, range}});
        await send(path, {method: "POST", body, type: "application/json"});
        await this.#list();
    }

    /** @param {Saved} saved moves from the browser to the server, and replaces nothing there */
    async share(saved) {
        let name = saved.name;
        const existing = () => this.shared.find((other) => other.name === name);
        for (let copy = 2; existing() && existing()?.query !== saved.query; copy++) name = `${saved.name} (${copy})`;
        if (!existing()) await this.save({...saved, name});
        await this.remove(saved);
    }

    /** @param {Saved} saved */
    async remove({id, name}) {
        if (!id) return kept.set("saved", this.local.filter((other) => other.name !== name));
        await send(`${path}/${encodeURIComponent(id)}`, {method: "DELETE"});
        await this.#list();
    }
}
