// A user's own password.
import { sessionName } from "../common/api.js";
import { el, toast } from "../common/dom.js";
import { kept } from "../common/state.js";
import { keepSession } from "../shell/session.js";
import { field, formDialog, input } from "./forms.js";
import { api, noticeWarnings, styles } from "./parts.js";

/** @param {string} label of the first of two fields, which must agree */
export function newPassword(label) {
    const attributes = { type: "password", autocomplete: "new-password", required: true };
    const oninput = () =>
        second.setCustomValidity(first.value === second.value ? "" : "The passwords differ.");
    const first = input("password", { ...attributes, minlength: 15, oninput });
    const second = input("repeated", { ...attributes, oninput });
    const hint =
        "Use at least 15 characters and at most 72 bytes, such as four unrelated words. " +
        "Common and predictable passwords are rejected.";
    return [field(label, first, hint), field("Repeat it", second)];
}

/** @param {string} user */
export async function openPassword(user) {
    await styles;
    const attributes = { type: "password", autocomplete: "current-password", required: true };
    const fields = [
        el("p", {}, "This ends your sessions on other devices."),
        field("Current password", input("current", attributes)),
        newPassword("New password"),
        // Tells a password manager which entry to update.
        input("user", { value: user, autocomplete: "username", hidden: true }),
    ];
    formDialog("Change password", fields, {
        submit: "Change password",
        async run({ current, password }) {
            const login = await api("password", { json: { current_password: current, password } });
            keepSession(login, Boolean(kept.get(sessionName, "")));
            toast("Password changed");
            noticeWarnings(login);
        },
    });
}
