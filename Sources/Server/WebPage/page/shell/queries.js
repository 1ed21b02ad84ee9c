// Running queries, and cancelling them.
import {send} from "../common/api.js";
import {el, tableHead, toast} from "../common/dom.js";
import {bytes} from "../common/text.js";
import {lasting} from "../common/time.js";

/**
 * @typedef {{id: string, node: string, tenant: string, identity: string, claimedUser: string, claimedDashboard: string, claimedPanel: string,
 *     route: string, query: string, start: string | null, end: string | null, seconds: number, state: string, memoryBytes: number,
 *     estimatedBytes: number}} Query
 */

const path = "sigyn/api/v1/queries", pollInterval = 2000, rowsMax = 200;

/** @param {Query} query */
function origin(query) {
    const claims = [["user", query.claimedUser], ["dashboard", query.claimedDashboard], ["panel", query.claimedPanel]].filter(([, value]) => value);
    return [
        query.identity, claims.length && `claims ${claims.map((claim) => claim.join(" ")).join(", ")}`, query.tenant !== "fake" && `tenant ${query.tenant}`,
        query.route.replace(/^.*\/v1\//, ""), query.start && query.end && `range ${lasting(BigInt(query.end) - BigInt(query.start))}`,
        query.node !== "0" && `node ${query.node}`,
    ].filter(Boolean).join(" · ");
}

/** @type {(query: Query, done: () => void) => HTMLTableRowElement} */
function row(query, done) {
    const cancel = el("button", {type: "button", class: "small danger", "aria-label": `Cancel ${query.query}`}, "Cancel");
    cancel.addEventListener("click", async () => {
        cancel.disabled = true;
        try {
            await send(`${path}/${encodeURIComponent(query.id)}`, {method: "DELETE", isForAllTenants: true});
            toast("Query cancelled");
        } catch (error) {
            cancel.disabled = false;
            cancel.parentElement.append(el("small", {class: "wrong", role: "alert"}, /** @type {Error} */ (error).message));
        }
        done();
    });
    return el("tr", {}, el("th", {scope: "row"}), el("td", {}), el("td", {}), el("td", {}, cancel));
}

/** @type {(cells: HTMLCollection, query: Query) => void} */
function update([what, time, memory], query) {
    // Replacing equal text would end a selection.
    const [text, note] = [query.query, origin(query)];
    if (what.textContent !== text + note) what.replaceChildren(el("code", {}, text), el("small", {}, note));
    time.replaceChildren(`${query.seconds.toFixed(1)} s`, el("small", {}, query.state));
    memory.replaceChildren(bytes(query.memoryBytes), el("small", {}, query.estimatedBytes ? `reads up to ${bytes(query.estimatedBytes)}` : ""));
}

/** @type {(box: HTMLElement, seesAll: boolean) => void} `seesAll`: the server lists other users' queries too */
export function showQueries(box, seesAll) {
    const status = el("p", {}, "Loading…"), body = el("tbody", {});
    const table = el("table", {class: "running", hidden: true}, tableHead(["Query", "Time", "Memory", ""]), body);
    /** @type {Map<string, HTMLTableRowElement>} a row stays in place, so that the pointer and the focus stay on its button */
    const rows = new Map();
    let timer = 0;
    const load = async () => {
        if (timer && !box.offsetParent) return;
        try {
            /** @type {{queries: Query[], warnings?: string[]}} */
            const {queries, warnings = []} = await (await send(path, {isForAllTenants: true})).json();
            const shown = new Map(queries.slice(0, rowsMax).map((query) => [query.id, query]));
            for (const [id, element] of rows) {
                if (shown.has(id)) continue;
                element.remove();
                rows.delete(id);
            }
            for (const [id, query] of shown) {
                const element = rows.get(id) ?? body.appendChild(row(query, load));
                rows.set(id, element);
                update(element.children, query);
            }
            table.hidden = !queries.length;
            const whose = seesAll ? "queries" : "queries of yours";
            const summary = queries.length ? `Running and queued ${whose}, longest first.` : `No ${whose} are running.`;
            status.replaceChildren(summary, queries.length > rowsMax ? ` Showing ${rowsMax} of ${queries.length}.` : "", el("span", {class: "wrong"}, ` ${warnings.join(" ")}`));
        } catch (error) {
            status.replaceChildren(el("span", {class: "wrong"}, /** @type {Error} */ (error).message));
        }
        clearTimeout(timer);
        timer = setTimeout(load, pollInterval);
    };
    box.append(status, table);
    load();
}
