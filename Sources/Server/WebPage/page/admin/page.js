// The Admin page: a frame around sections, each of which has its own address.
import { Refusal } from "../common/api.js";
import { byId, el } from "../common/dom.js";
import { pageLink } from "../common/links.js";
import { auditTenant, view } from "../common/state.js";
import { action, empty, messageOf, styles, warnings } from "./parts.js";

/**
 * @typedef {import("./parts.js").Context} Context
 * @typedef {{title: string, isForAdmins?: boolean,
 *     load: () => Promise<{render: (context: Context) => Promise<unknown>}>}} Section
 */

/** @type {Record<string, Section>} by their names in the address */
const sections = {
    "": { title: "Overview", load: () => import("./overview.js") },
    services: { title: "Services", load: () => import("./services.js") },
    receivers: { title: "Receivers", isForAdmins: true, load: () => import("./receivers.js") },
};

/** @type {(section: Section, context: Context) => Promise<unknown>} */
async function contentOf({ isForAdmins, load }, context) {
    if (isForAdmins && !context.isAdmin) return empty("Ask an administrator to make this change.");
    try {
        return await (await load()).render(context);
    } catch (error) {
        if (error instanceof Refusal && error.status === 401) throw error;
        return [warnings([messageOf(error)]), action("Try again", context.refresh)];
    }
}

/** @param {string} current */
function navigation(current) {
    const links = Object.entries(sections).map(([name, { title }]) => {
        const link = pageLink(title, "admin", name);
        if (name === current) link.ariaCurrent = "page";
        return link;
    });
    return el("nav", { class: "sections", "aria-label": "Admin" }, links);
}

/** @param {import("./parts.js").Page} page */
export async function showPage(page) {
    const { box, signal, session } = page;
    const name = Object.hasOwn(sections, view.section) ? view.section : "";
    const isAdmin = Boolean(session.permissions?.includes("admin"));
    const context = { ...page, zone: view.zone, isAdmin };
    const [content] = await Promise.all([contentOf(sections[name], context), styles]);
    if (signal.aborted) return;
    const heading = el(
        "div",
        { class: "controls" },
        el("h2", {}, "Admin"),
        action("Usage", () => page.go({ page: "usage", section: "" })),
        session.audit && action("Audit log", () => page.selectTenant(auditTenant)),
    );
    const tabs = navigation(name);
    const hadFocus = box.contains(document.activeElement);
    box.replaceChildren(el("div", { class: "sheet" }, heading, tabs, content));
    const current = tabs.querySelector("[aria-current]");
    tabs.scrollLeft = current.offsetLeft - tabs.clientWidth / 2;
    if (hadFocus) current.focus({ preventScroll: true });
    if (name) document.title = `${sections[name].title} · Sigyn`;
    byId("result").classList.remove("stale");
}
