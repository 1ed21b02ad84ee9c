// Offers to mask the secrets that an occurrence has.
import { button, el } from "../common/dom.js";
import { scope } from "../common/state.js";
import { may } from "./api.js";

/** @type {Record<string, string>} by preset */
const names = {
    card_number: "a card number",
    email: "an e-mail address",
    private_key: "a private key",
    url_password: "a password",
};

/** @param {import("./api.js").Occurrence} occurrence */
async function openDialog({ entry, secrets }) {
    const { openRedact } = await import("../shell/redact.js");
    const [name, value] = entry.labels.service_name
        ? ["service_name", entry.labels.service_name]
        : Object.entries(entry.labels)[0];
    openRedact({
        query: `{${name}=${JSON.stringify(value)}}`,
        from: 1n,
        to: BigInt(Date.now()) * 1_000_000n,
        zone: scope.zone,
        presets: secrets,
        done: () => location.reload(),
    });
}

/**
 * @param {import("./api.js").Occurrence} occurrence
 * @param {import("./api.js").Session} session
 */
export function secretOffer(occurrence, session) {
    if (!occurrence.secrets?.length) return [];
    const kinds = new Set(occurrence.secrets.map((preset) => names[preset] ?? "a credential"));
    const text = `This line has ${[...kinds].join(" and ")}, which every reader can see. `;
    const offer = may(session, "admin")
        ? button("Mask in stored logs…", () => openDialog(occurrence))
        : "An administrator can mask it.";
    return [el("p", { class: "problem secret" }, text, offer)];
}
