// What the sections for people and for tokens share.
import { Refusal } from "../common/api.js";
import { el, notice, toast } from "../common/dom.js";
import { field, formDialog, input, select, steadyDialog } from "./forms.js";
import { describeGrant, grantFields, grantOf } from "./grants.js";
import { day, expiryChange, expiryField } from "./lifetime.js";
import { action, api, badge, copyable, sentence, warnings } from "./parts.js";

/**
 * @typedef {import("./grants.js").Grant & {name: string, source: string, created?: string,
 *     created_by?: string, problem?: string, revision?: string, last_used?: string,
 *     expires?: string, expired?: boolean, warnings?: string[]} & UserState & TokenState} Entry
 * @typedef {{invited?: boolean, sessions?: number, disabled?: boolean, link?: string,
 *     personal_tokens?: string[], service_tokens?: string[], other_tokens?: string[],
 *     invitations?: string[], administrators?: string[], link_works?: boolean}} UserState
 * @typedef {{owner?: string, rotated?: string, rotated_by?: string, last_rejected?: string,
 *     overlap_until?: string, overlap_last_used?: string, token?: string,
 *     limited_by_owner?: boolean}} TokenState
 * @typedef {{title: string, note: unknown, label: string, secret: string}} Disclosure
 * @typedef {{method?: string, suffix?: string, json?: object, report?: string}} Change
 *     with a `report`, the response's warnings appear in a dialog of that title
 * @typedef {import("./forms.js").Values} Values
 */

/** @type {(title: string, content: unknown, cautions?: string[]) => HTMLDialogElement} */
function resultDialog(title, content, cautions) {
    const done = action("Done", () => box.close(), { kind: "strong" });
    const buttons = el("div", { class: "buttons" }, done);
    const footer = el("div", { class: "form" }, warnings(cautions), buttons);
    const box = steadyDialog(title, [content, footer]);
    /** @type {HTMLElement} */ (box.querySelector(".copyable button") ?? done).focus();
    return box;
}

/** @type {(users: Entry[], owner?: string) => HTMLElement} */
function ownerField(users, owner) {
    const mayOwn = (/** @type {Entry} */ { name, source, disabled, expired }) =>
        source !== "file" && !disabled && !expired && name !== owner;
    const names = [...(owner ? [owner] : []), ...users.filter(mayOwn).map(({ name }) => name)];
    const choices = [["", "A service"], ...names.sort().map((name) => [name, name])];
    const hint =
        "A service token stays when its creator leaves. " +
        "A personal token never allows more than its owner may do, and ends with their access.";
    return field("Belongs to", select("owner", choices, owner ?? ""), hint);
}

export class Credentials {
    /**
     * @param {"users" | "tokens"} kind
     * @param {import("./parts.js").Context} context
     * @param {(entry: Entry, zone: string) => Disclosure} disclose presents a new token or invitation
     * @param {Entry[]} [users] the candidates for a token's owner
     */
    constructor(kind, context, disclose, users) {
        this.kind = kind;
        this.context = context;
        this.disclose = disclose;
        this.users = users;
        this.expiryLabel = kind === "users" ? "End date" : "Expires";
    }

    /** @type {(name: string, change: Change) => Promise<void>} sends it, and shows its result */
    async apply(name, { suffix = "", report, ...options }) {
        const path = `${this.kind}/${encodeURIComponent(name)}${suffix}`;
        /** @type {Entry | null} */
        const entry = await api(path, { method: "POST", ...options }).catch(async (error) => {
            const isOutdated = error instanceof Refusal && [404, 409].includes(error.status);
            if (!isOutdated) throw error;
            await this.context.refresh();
            const advice = "Close this form and open it again to see the current state.";
            throw options.method === "PUT" ? new Error(`${error.message}\n${advice}`) : error;
        });
        await this.context.refresh();
        const texts = entry?.warnings ?? [];
        if (entry?.token || entry?.link) {
            const { title, note, label, secret } = this.disclose(entry, this.context.zone);
            resultDialog(title, [el("p", {}, note), copyable(secret, label)], texts);
        } else if (report && texts.length) {
            const paragraphs = texts.map((text) => el("p", {}, sentence(text)));
            resultDialog(`${report}: ${name}`, el("div", { class: "form" }, paragraphs));
        } else if (texts.length) notice(texts.join("\n"));
        else toast(report ?? "Saved");
    }

    /** @param {Partial<Entry>} entry */
    #fields(entry) {
        const [role, ...limits] = grantFields(entry, this.context.session.multiTenant);
        const owner = this.users && ownerField(this.users, entry.owner);
        return [role, owner, expiryField(this.expiryLabel, entry.expires), limits];
    }

    /** @type {(values: Values, entry?: Partial<Entry>) => object} */
    #request(values, { revision, expires, owner = "" } = {}) {
        const hasNewOwner = this.users && values.owner !== owner;
        return {
            ...grantOf(values),
            ...expiryChange(values, expires),
            owner: hasNewOwner ? values.owner || null : undefined,
            revision,
        };
    }

    /** @type {(title: string, role: string, hint: string) => HTMLElement} */
    addButton(title, role, hint) {
        const open = () => {
            const name = field(
                "Name",
                input("name", { required: true, pattern: ".*[^.\\s].*" }),
                hint,
            );
            formDialog(title, [name, this.#fields({ role })], {
                submit: title,
                run: (values) => this.apply(values.name.trim(), { json: this.#request(values) }),
            });
        };
        return action(title, open, { kind: "strong" });
    }

    /** @param {Entry} entry */
    editButton(entry) {
        const label = `Edit: ${entry.name}`;
        const run = (/** @type {Values} */ values) =>
            this.apply(entry.name, { method: "PUT", json: this.#request(values, entry) });
        const open = () => formDialog(label, this.#fields(entry), { submit: "Save", run });
        return action("Edit", open, { label });
    }

    /**
     * A button for a change that needs confirmation.
     * @param {Entry} entry
     * @param {Change & {title: string, effect: string, isFinal?: boolean, isSafe?: boolean}} change
     * @param {unknown} [details] appear below the effect
     */
    changeButton({ name }, { title, effect, isFinal, isSafe, ...change }, details) {
        const label = `${title}: ${name}`;
        const run = () => this.apply(name, change);
        const submission = { submit: title, isDanger: !isSafe, run };
        const open = () => formDialog(label, [el("p", {}, effect), details], submission);
        return action(title, open, { label, kind: isFinal ? "danger" : "" });
    }

    /** @param {Entry} entry returns its name, its role and its origin */
    cells(entry) {
        const { session, zone } = this.context;
        const tags = [
            entry.name === session.name && badge("you"),
            entry.invited && badge(entry.link_works ? "invited" : "needs a new link", "warn"),
            entry.disabled && badge("disabled", "bad"),
            entry.expired && badge("expired", "bad"),
        ];
        const name = [
            entry.name,
            tags.map((tag) => tag && [" ", tag]),
            entry.problem && el("small", { class: "wrong" }, entry.problem),
        ];
        const { created, created_by: creator, rotated, rotated_by: rotator } = entry;
        const origin = created
            ? [
                  day(created, zone),
                  creator && el("small", {}, `by ${creator}`),
                  rotated &&
                      el("small", {}, "rotated ", day(rotated, zone), rotator && ` by ${rotator}`),
              ]
            : entry.source === "file" && ["Credentials file ", badge("read-only")];
        return [name, describeGrant(entry, session.multiTenant), origin];
    }
}
