// The tokens of agents, applications and scripts.
import { pageLink } from "../common/links.js";
import { Credentials } from "./credentials.js";
import { api, empty, section, table, warnings } from "./parts.js";

/** @typedef {import("./credentials.js").Entry} Entry */

const rotate = {
    title: "Rotate",
    effect: "You get a new token. The current one stops working, so update everything that uses it.",
    suffix: "/rotate",
};
const revoke = {
    title: "Revoke",
    effect: "Everything that uses this token is rejected from now on. Its logs stay.",
    method: "DELETE",
};

/** @param {Entry} entry */
const disclose = ({ name, token = "" }) => ({
    title: "Copy the token now",
    note: "It is shown only once: the server keeps just its hash.",
    label: name,
    secret: token,
});

/** @param {import("./parts.js").Context} context */
export async function render(context) {
    /** @type {{tokens: Entry[], warnings: string[]}} */
    const listing = await api("tokens", { signal: context.signal });
    const tokens = new Credentials("tokens", context, disclose);
    const add = tokens.addButton("Create token", "sender", "What will use it, such as grafana.");
    const note = [
        "For agents, applications, Grafana and scripts. ",
        pageLink("Send logs", "send"),
        " creates one together with the sender's configuration.",
    ];
    const rows = listing.tokens.map((entry) => {
        const changes = [rotate, revoke].map((change) => tokens.changeButton(entry, change));
        const buttons = entry.source !== "file" && [tokens.editButton(entry), changes];
        return [...tokens.cells(entry), buttons];
    });
    const content = rows.length
        ? table(["Name", "Role", "Added", ""], rows)
        : empty("No tokens yet. Give each sender its own, so that you can revoke it alone.", add);
    const actions = rows.length > 0 && add;
    return section("Tokens", { note, actions }, warnings(listing.warnings), content);
}
