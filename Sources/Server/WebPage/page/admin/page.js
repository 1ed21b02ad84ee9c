// The Admin page: a frame around sections, each of which has its own address.
import { Refusal } from "../common/api.js";
import { el } from "../common/dom.js";
import { pageLink } from "../common/links.js";
import { auditTenant, linkTo, scope } from "../common/state.js";
import { checklist } from "./checklist.js";
import { action, api, empty, messageOf, showSheet, styles, warnings } from "./parts.js";

/**
 * @typedef {import("./parts.js").Context} Context
 * @typedef {{title: string, isForAdmins?: boolean,
 *     load: () => Promise<{render: (context: Context) => Promise<unknown>}>}} Section
 */

/** @type {Record<string, Section>} by their names in the address */
const sections = {
    "": { title: "Overview", load: () => import("./overview.js") },
    services: { title: "Agents", load: () => import("./agents.js") },
    receivers: { title: "Receivers", isForAdmins: true, load: () => import("./receivers.js") },
    people: { title: "People", isForAdmins: true, load: () => import("./people.js") },
    tokens: { title: "Tokens", isForAdmins: true, load: () => import("./tokens.js") },
};

const openServer = () =>
    empty([
        "This server has no administrator yet, and anyone who reaches it can read and send logs. ",
        "To manage people, tokens and receivers, open the setup link that ",
        el("code", {}, "make run"),
        " has printed, or get one with ",
        el("code", {}, "sigyn setup-link"),
        " on the server.",
    ]);

/** @type {(section: Section, context: Context) => Promise<unknown>} */
async function contentOf({ title, isForAdmins, load }, context) {
    if (isForAdmins && !context.session.manages) {
        const advice = `Only an administrator of the whole server can manage ${title.toLowerCase()}.`;
        return context.session.name ? empty(`${advice} Ask one to make the change.`) : openServer();
    }
    try {
        return await (await load()).render(context);
    } catch (error) {
        if (error instanceof Refusal && error.status === 401) throw error;
        return [warnings([messageOf(error)]), action("Try again", context.refresh)];
    }
}

/** @type {(current: string, session: Context["session"]) => HTMLElement} */
function navigation(current, session) {
    const mayManage = session.manages || !session.name;
    const offered = Object.entries(sections).filter(
        ([name, { isForAdmins }]) => mayManage || !isForAdmins || name === current,
    );
    const links = offered.map(([name, { title }]) => {
        const link = pageLink(title, "admin", name);
        if (name === current) link.ariaCurrent = "page";
        return link;
    });
    return el("nav", { class: "sections", "aria-label": "Admin" }, links);
}

/** @param {import("./parts.js").Page} page */
export async function showPage(page) {
    const { box, signal, session } = page;
    // This fails for the same reason as the session did, such as a missing sign-in.
    if (!session.permissions) Object.assign(session, await api("session", { signal }));
    const name = Object.hasOwn(sections, page.state.section) ? page.state.section : "";
    const isAdmin = Boolean(session.permissions?.includes("admin"));
    const context = { ...page, zone: scope.zone, isAdmin };
    const [guide] = await Promise.all([checklist(page, !name), styles]);
    // Last, because it polls only while it is shown.
    const content = await contentOf(sections[name], context);
    if (signal.aborted) return;
    const heading = el(
        "div",
        { class: "controls" },
        el("h2", {}, "Admin"),
        action("Refresh", page.refresh, { kind: "quiet" }),
        el("a", { class: "button", href: linkTo("usage") }, "Usage"),
        session.audit && action("Audit log", () => page.selectTenant(auditTenant)),
    );
    showSheet(
        box,
        guide,
        heading,
        navigation(name, session),
        !name && !session.name && openServer(),
        content,
    );
    if (name) document.title = `${sections[name].title} · Sigyn`;
}
