// The requests and changed settings that will delete or mask lines.
import { send } from "../common/api.js";
import { button, el, tableHead, toast, withCode } from "../common/dom.js";
import { number } from "../common/text.js";
import { lasting, nowNanoseconds, spoken } from "../common/time.js";

/**
 * @typedef {{kind: string, tenant: string, id: string, subject: string, action: string,
 *     query?: string, takesEffect?: string, schedule: string, lines: number | null,
 *     accuracy: string, cancellable: boolean, remedy: string, warning?: string}} Item
 */

/** @type {(text: string) => (string | HTMLElement)[]} shows words in backticks as code */
const sentence = (text) => withCode(text[0].toUpperCase() + text.slice(1));

/** @type {(error: unknown) => HTMLElement} */
const failure = (error) =>
    el("span", { class: "wrong", role: "alert" }, /** @type {Error} */ (error).message);

/** @type {(item: Item) => HTMLElement} */
function linesCell(item) {
    if (item.lines === 0 && item.accuracy === "about") return el("td", {}, "none yet");
    const unknown = item.kind === "ingest_rule" ? "new lines" : "unknown";
    const amount =
        item.lines === null ? unknown : `${item.accuracy.replace("_", " ")} ${number(item.lines)}`;
    const note = item.accuracy === "at_most" ? ", plus unflushed" : "";
    return el("td", {}, amount, el("small", {}, `to ${item.action}${note}`));
}

/** @type {(item: Item, zone: string) => HTMLElement} */
function timeCell(item, zone) {
    if (!item.takesEffect) return el("td", {}, "not scheduled");
    if (item.kind === "ingest_rule") return el("td", {}, "in effect");
    const time = BigInt(item.takesEffect);
    const left = time - nowNanoseconds();
    const distance = left > 0n ? `in ${lasting(left)}` : "in progress";
    return el("td", {}, distance, el("small", {}, spoken(time, zone)));
}

/** @type {(item: Item, done: () => void) => HTMLElement} */
function cancelButton(item, done) {
    const status = el("small", {});
    const onclick = async () => {
        try {
            const path = `loki/api/v1/delete?request_id=${encodeURIComponent(item.id)}`;
            await send(path, { method: "DELETE", more: { "X-Scope-OrgID": item.tenant } });
            toast("Request cancelled");
            done();
        } catch (error) {
            status.replaceChildren(failure(error));
        }
    };
    const properties = { class: "small", "aria-label": `Cancel request ${item.id}` };
    return el("div", {}, button("Cancel request", onclick, properties), status);
}

/** @type {(item: Item, zone: string, done: () => void) => HTMLElement} */
function row(item, zone, done) {
    const owner = item.tenant ? `Tenant ${item.tenant}` : "Tenants without overrides";
    const what = el(
        "th",
        { scope: "row" },
        sentence(item.subject),
        item.tenant !== "fake" && el("small", {}, owner),
        item.query && el("small", {}, el("code", {}, item.query)),
        item.warning && el("small", {}, el("span", { class: "wrong" }, item.warning)),
        !item.takesEffect && el("small", {}, `Takes effect ${item.schedule}.`),
        item.cancellable
            ? cancelButton(item, done)
            : el("small", {}, sentence(`to stop it, ${item.remedy}.`)),
    );
    return el("tr", {}, what, linesCell(item), timeCell(item, zone));
}

/** @type {(box: HTMLElement, zone: string) => void} */
export function showDestruction(box, zone) {
    const status = el("p", {}, "Loading…");
    const head = tableHead(["Request or setting", "Lines", "Takes effect"]);
    const body = el("tbody", {});
    const table = el("table", { class: "running destruction", hidden: true }, head, body);
    const load = async () => {
        try {
            const response = await send("sigyn/api/v1/pending_destruction", {
                isForAllTenants: true,
            });
            /** @type {{pending: Item[], warnings: string[]}} */
            const { pending, warnings } = await response.json();
            const summary = pending.length
                ? "These will delete or mask lines permanently, the earliest first."
                : "No request or changed setting is waiting to delete or mask lines.";
            status.replaceChildren(
                summary,
                el("span", { class: "wrong" }, ` ${warnings.join("; ")}`),
            );
            body.replaceChildren(...pending.map((item) => row(item, zone, load)));
            table.hidden = !pending.length;
        } catch (error) {
            status.replaceChildren(failure(error));
        }
    };
    box.append(status, table);
    load();
}
