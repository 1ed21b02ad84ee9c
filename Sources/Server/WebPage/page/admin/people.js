// The users who sign in with a password, and their sessions.
import { isLocal, manualLink } from "../common/links.js";
import { openPassword } from "./account.js";
import { Credentials } from "./credentials.js";
import { action, api, badge, empty, section, table, warnings } from "./parts.js";

/** @typedef {import("./credentials.js").Entry} Entry */

const signOut = {
    title: "End sessions",
    effect: "This signs them out in all browsers and in logq. Their password keeps working.",
    method: "DELETE",
    suffix: "/sessions",
};
const reset = {
    title: "Reset password",
    effect: "Their password and sessions stop working. You get a link for choosing a new password.",
    suffix: "/reset",
};
const invite = { ...reset, title: "New link", effect: "The earlier invitation stops working." };
const remove = {
    title: "Remove",
    effect: "They lose access. Their alerts and dashboards stay, and so do tokens that they created.",
    method: "DELETE",
};

/** @param {Entry} user */
const invitation = ({ name, link = "" }) => ({
    title: `Send this link to ${name}`,
    note: [
        "It lets them choose a password. It works once, within 7 days, and is shown only now.",
        isLocal && [
            " Other machines need a tunnel or ",
            manualLink("a public address", "start/production:tls"),
            ".",
        ],
    ],
    label: "Invitation link",
    secret: new URL(link, location.href).href,
});

/** @type {(user: Entry, users: Credentials) => unknown[]} */
function row(user, users) {
    const { name, changesPassword } = users.context.session;
    const password =
        user.name === name && changesPassword
            ? action("Change password", () => openPassword(name))
            : users.changeButton(user, user.invited ? invite : reset);
    const changes = [password, users.editButton(user), users.changeButton(user, remove)];
    const sessions = user.sessions ? `${user.sessions} active` : "None";
    return [
        ...users.cells(user),
        user.invited ? badge("invited", "warn") : sessions,
        [
            Boolean(user.sessions) && users.changeButton(user, signOut),
            user.source !== "file" && changes,
        ],
    ];
}

/** @param {import("./parts.js").Context} context */
export async function render(context) {
    /** @type {{users: Entry[], warnings: string[]}} */
    const listing = await api("users", { signal: context.signal });
    const users = new Credentials("users", context, invitation);
    const add = users.addButton("Add person", "editor", "What they sign in with, such as ann.");
    const note = [
        "Everyone who signs in with a password. Users of ",
        manualLink("single sign-on", "how-to/single-sign-on"),
        " need no entry.",
    ];
    const rows = listing.users.map((user) => row(user, users));
    const content = rows.length
        ? table(["Name", "Role", "Added", "Sessions", ""], rows)
        : empty("Nobody has a password yet.", add);
    const actions = rows.length > 0 && add;
    return section("People", { note, actions }, warnings(listing.warnings), content);
}
