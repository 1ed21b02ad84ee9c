// The users who sign in with a password, and their sessions.
import { el } from "../common/dom.js";
import { isLocal, manualLink } from "../common/links.js";
import { plural } from "../common/text.js";
import { openPassword } from "./account.js";
import { Credentials } from "./credentials.js";
import { expiry, lastUse } from "./lifetime.js";
import { action, api, empty, section, table, warnings } from "./parts.js";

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
const invite = {
    title: "New link",
    effect: "The earlier invitation stops working.",
    suffix: "/reset?if_invited=true",
};
const departure =
    "Their sessions and the invitations that they issued end. " +
    "Their rules, dashboards and silences stay.";
const disable = {
    title: "Disable",
    effect: `This person cannot sign in until you enable the account again. ${departure}`,
    suffix: "/disable",
    report: "Disabled",
};
const enable = {
    title: "Enable",
    effect: "This person can sign in again. Their earlier sessions and tokens do not return.",
    suffix: "/enable",
    isSafe: true,
};
const remove = {
    title: "Remove",
    effect: `This person loses access permanently. ${departure}`,
    method: "DELETE",
    suffix: "?report=true",
    report: "Removed",
    isFinal: true,
};

/** @type {(caption: string, names?: string[]) => unknown} */
function nameList(caption, names = []) {
    const items = names.map((name) => el("li", {}, name));
    const list = el("ul", { class: "names", "aria-label": caption }, items);
    return names.length > 0 && el("div", {}, el("p", {}, caption), list);
}

/** @param {Entry} user returns what ends and what stays when the user is disabled or removed */
const consequences = (user) => [
    nameList("These personal tokens are revoked:", user.personal_tokens),
    nameList(
        "These service tokens keep working. If this person may have kept their secrets, " +
            "revoke them, or rotate them with “Stops working now”:",
        user.service_tokens,
    ),
    nameList("The same holds for these tokens of other people:", user.other_tokens),
    nameList("These people need a new invitation:", user.invitations),
    nameList(
        "This person added, promoted or reset these administrators, who keep their access:",
        user.administrators,
    ),
];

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
    const toggle = user.disabled
        ? users.changeButton(user, enable)
        : user.name !== name && users.changeButton(user, disable, consequences(user));
    const changes = [
        !user.disabled && password,
        users.editButton(user),
        toggle,
        users.changeButton(user, remove, consequences(user)),
    ];
    const { zone } = users.context;
    const sessions = user.sessions ? el("small", {}, plural(user.sessions, "session")) : null;
    return [
        ...users.cells(user),
        [lastUse(user, zone), sessions],
        expiry(user, zone),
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
        ? table(["Name", "Role", "Added", "Last use", users.expiryLabel, ""], rows, "wide")
        : empty("Nobody has a password yet.", add);
    const actions = rows.length > 0 && add;
    return section("People", { note, actions }, warnings(listing.warnings), content);
}
