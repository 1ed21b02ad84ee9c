// What the sections for people and for tokens share.
import { el, notice, toast } from "../common/dom.js";
import { spoken } from "../common/time.js";
import { field, formDialog, input, steadyDialog } from "./forms.js";
import { describeGrant, grantFields, grantOf } from "./grants.js";
import { action, api, badge, copyable, warnings } from "./parts.js";

/**
 * @typedef {import("./grants.js").Grant & {name: string, source: string, created?: string,
 *     created_by?: string, problem?: string, invited?: boolean, sessions?: number,
 *     link?: string, token?: string, warnings?: string[]}} Entry
 * @typedef {{title: string, note: unknown, label: string, secret: string}} Disclosure
 */

export class Credentials {
    /**
     * @param {"users" | "tokens"} kind
     * @param {import("./parts.js").Context} context
     * @param {(entry: Entry) => Disclosure} disclose presents a new token or invitation
     */
    constructor(kind, context, disclose) {
        this.kind = kind;
        this.context = context;
        this.disclose = disclose;
    }

    /**
     * Sends a change, and shows its result.
     * @param {string} name
     * @param {{method?: string, suffix?: string, json?: object}} change
     */
    async #apply(name, { suffix = "", ...options }) {
        const path = `${this.kind}/${encodeURIComponent(name)}${suffix}`;
        /** @type {Entry | null} */
        const entry = await api(path, { method: "POST", ...options });
        await this.context.refresh();
        if (entry?.token || entry?.link) this.#showSecret(entry);
        else if (entry?.warnings?.length) notice(entry.warnings.join("\n"));
        else toast("Saved");
    }

    /** @param {Entry} entry */
    #showSecret(entry) {
        const { title, note, label, secret } = this.disclose(entry);
        const done = action("Done", () => box.close(), { kind: "strong" });
        const buttons = el("div", { class: "buttons" }, done);
        const footer = el("div", { class: "form" }, warnings(entry.warnings), buttons);
        const content = copyable(secret, label);
        const box = steadyDialog(title, [el("p", {}, note), content, footer]);
        content.querySelector("button")?.focus();
    }

    /** @type {(title: string, role: string, hint: string) => HTMLElement} */
    addButton(title, role, hint) {
        const open = () => {
            const name = field(
                "Name",
                input("name", { required: true, pattern: ".*[^.\\s].*" }),
                hint,
            );
            formDialog(title, [name, grantFields({ role }, this.context.session.multiTenant)], {
                submit: title,
                run: (values) => this.#apply(values.name.trim(), { json: grantOf(values) }),
            });
        };
        return action(title, open, { kind: "strong" });
    }

    /** @param {Entry} entry */
    editButton(entry) {
        const label = `Edit: ${entry.name}`;
        const open = () =>
            formDialog(label, grantFields(entry, this.context.session.multiTenant), {
                submit: "Save",
                run: (values) => this.#apply(entry.name, { method: "PUT", json: grantOf(values) }),
            });
        return action("Edit", open, { label });
    }

    /**
     * A button for a change that needs confirmation.
     * @param {Entry} entry
     * @param {{title: string, effect: string, method?: string, suffix?: string}} change
     */
    changeButton({ name }, { title, effect, ...change }) {
        const label = `${title}: ${name}`;
        const submission = { submit: title, isDanger: true, run: () => this.#apply(name, change) };
        const open = () => formDialog(label, el("p", {}, effect), submission);
        return action(title, open, { label, kind: change.suffix ? "" : "danger" });
    }

    /** @param {Entry} entry returns its name, its role and its origin */
    cells(entry) {
        const { session, zone } = this.context;
        const name = [
            `${entry.name} `,
            entry.name === session.name && badge("you"),
            entry.problem && el("small", { class: "wrong" }, entry.problem),
        ];
        const time = entry.created && BigInt(Date.parse(entry.created)) * 1_000_000n;
        const origin = time
            ? [spoken(time, zone), entry.created_by && el("small", {}, `by ${entry.created_by}`)]
            : entry.source === "file" && ["Credentials file ", badge("read-only")];
        return [name, describeGrant(entry, session.multiTenant), origin];
    }
}
