// The Admin page: the server's status, pending destruction, running queries and rejected pushes.
import { button, styles } from "../alerts/api.js";
import { byId, el } from "../common/dom.js";
import { showDestruction } from "./destruction.js";
import { showQueries } from "./queries.js";
import { showRejections } from "./rejections.js";
import { showServer } from "./server.js";
import { auditTenant, view } from "../common/state.js";

/**
 * @param {{box: HTMLElement, signal: AbortSignal, go: (changes: object) => void,
 *     selectTenant: (tenant: string) => void,
 *     session: {name?: string, permissions?: string[], audit?: boolean}}} options
 */
export async function showPage({ box, signal, session, go, selectTenant }) {
    await styles;
    if (signal.aborted) return;
    const [server, destruction, queries, rejections] = [
        "Server status",
        "Pending destruction",
        "Running queries",
        "Rejected pushes",
    ].map((title) => el("section", { "aria-label": title }, el("h3", {}, title)));
    const heading = el(
        "div",
        { class: "controls" },
        el("h2", {}, "Admin"),
        button("Usage", () => go({ page: "usage" })),
        session.audit && button("Audit log", () => selectTenant(auditTenant)),
    );
    box.replaceChildren(el("div", { class: "alerts admin" }, heading, server, queries, rejections));
    byId("result").classList.remove("stale");
    showServer(server);
    const isAdmin = !session.name || Boolean(session.permissions?.includes("admin"));
    if (isAdmin) {
        server.after(destruction);
        showDestruction(destruction, view.zone);
    }
    showQueries(queries, isAdmin);
    await showRejections(rejections, view.zone);
}
