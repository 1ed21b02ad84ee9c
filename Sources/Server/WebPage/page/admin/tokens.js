// The tokens of agents, applications and scripts.
import { el } from "../common/dom.js";
import { pageLink } from "../common/links.js";
import { Credentials } from "./credentials.js";
import { formDialog } from "./forms.js";
import { expiry, expiryChange, expiryField, lastUse, since, timeText } from "./lifetime.js";
import { action, api, empty, section, table, warnings } from "./parts.js";

/** @typedef {import("./credentials.js").Entry} Entry */

const overlaps = [
    ["24h", "Keeps working for 24 hours"],
    ["7d", "Keeps working for 7 days"],
    ["30d", "Keeps working for 30 days"],
    ["0s", "Stops working now: choose this if it has leaked"],
];
const endOverlap = {
    title: "End overlap",
    effect: "The old secret stops working now. The new secret keeps working.",
    method: "DELETE",
    suffix: "/previous?report=true",
};
const revoke = {
    title: "Revoke",
    effect: "Everything that uses this token is rejected from now on. Its logs stay.",
    method: "DELETE",
    suffix: "?report=true",
    isFinal: true,
};

/** @type {(entry: Entry, zone: string) => import("./credentials.js").Disclosure} */
const disclose = ({ name, token = "", overlap_until: until }, zone) => ({
    title: "Copy the token now",
    note: [
        "It is shown only once: the server keeps just its hash.",
        until && ` The old secret works until ${timeText(until, zone)}.`,
    ],
    label: name,
    secret: token,
});

/** @param {Entry} entry */
function rotationFields({ expired, expires, overlap_until: until }) {
    if (expired) {
        const text = "This token has expired. You get a new secret, which needs a new expiry.";
        return [el("p", {}, text), expiryField("Expires")];
    }
    const choices = overlaps.map(([value, text], index) => {
        const radio = el("input", { type: "radio", name: "overlap", value, checked: !index });
        return el("label", { class: "tick" }, radio, el("span", {}, text));
    });
    return [
        el("p", {}, "You get a new secret. Update everything that uses the current one."),
        el("fieldset", {}, el("legend", {}, "The current secret"), choices),
        until &&
            el("p", {}, "An earlier secret still works. It stops with this one at the latest."),
        expires && expiryField("Expires", expires),
    ];
}

/** @type {(entry: Entry, tokens: Credentials) => HTMLElement} */
function rotateButton(entry, tokens) {
    const label = `Rotate: ${entry.name}`;
    const run = (/** @type {import("./forms.js").Values} */ values) => {
        const end = entry.expires && expiryChange(values, entry.expires);
        const json = { overlap: values.overlap, ...end };
        return tokens.apply(entry.name, { suffix: "/rotate", json });
    };
    const open = () => formDialog(label, rotationFields(entry), { submit: "Rotate", run });
    return action("Rotate", open, { label });
}

/** @type {(entry: Entry, tokens: Credentials) => unknown[]} */
function usage(entry, tokens) {
    const { zone } = tokens.context;
    const { overlap_until: until, overlap_last_used: used, last_rejected: rejected } = entry;
    const oldUse = used
        ? el("small", { class: "caution" }, "The old secret was last used ", since(used, zone), ".")
        : el("small", {}, "The old secret is unused since the rotation.");
    const rejection = "A push with an expired or revoked secret was rejected ";
    return [
        lastUse(entry, zone),
        until && [oldUse, el("small", {}, `It works until ${timeText(until, zone)}.`)],
        until && tokens.changeButton(entry, endOverlap),
        rejected && el("small", { class: "wrong" }, rejection, since(rejected, zone), "."),
    ];
}

/** @type {(entry: Entry, tokens: Credentials) => unknown[]} */
function row(entry, tokens) {
    const { zone } = tokens.context;
    const [name, role, origin] = tokens.cells(entry);
    const owner = entry.owner ?? el("span", { class: "absent" }, "A service");
    const buttons = entry.source !== "file" && [
        tokens.editButton(entry),
        rotateButton(entry, tokens),
        tokens.changeButton(entry, revoke),
    ];
    const limit =
        entry.limited_by_owner &&
        el("small", { class: "caution" }, `Limited to the rights and end date of ${entry.owner}`);
    return [name, [role, limit], owner, origin, usage(entry, tokens), expiry(entry, zone), buttons];
}

/** @param {import("./parts.js").Context} context */
export async function render(context) {
    const { signal } = context;
    /** @type {[{tokens: Entry[], warnings: string[]}, {users: Entry[]}]} */
    const [listing, { users }] = await Promise.all([
        api("tokens", { signal }),
        api("users", { signal }),
    ]);
    const tokens = new Credentials("tokens", context, disclose, users);
    const add = tokens.addButton("Create token", "sender", "What will use it, such as grafana.");
    const note = [
        "For agents, applications, Grafana and scripts. ",
        pageLink("Send logs", "send"),
        " creates one together with the sender's configuration.",
    ];
    const rows = listing.tokens.map((entry) => row(entry, tokens));
    const content = rows.length
        ? table(
              ["Name", "Role", "Belongs to", "Added", "Last use", tokens.expiryLabel, ""],
              rows,
              "wide",
          )
        : empty("No tokens yet. Give each sender its own, so that you can revoke it alone.", add);
    const actions = rows.length > 0 && add;
    return section("Tokens", { note, actions }, warnings(listing.warnings), content);
}
