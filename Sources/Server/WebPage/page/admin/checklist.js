// The steps from a new server to one that a team can rely on. The server says which are done.
import { getJSON } from "../common/api.js";
import { el } from "../common/dom.js";
import { pageLink } from "../common/links.js";
import { kept } from "../common/state.js";
import { action, api, changes } from "./parts.js";
import { openRecommended, recommendedGroups } from "./recommended.js";

/**
 * @typedef {import("./parts.js").Page} Page
 * @typedef {{control: HTMLElement, note: string, isDone: boolean}} Step
 */

const modeName = `checklist${location.pathname}`;

/** From now on the list accompanies its steps. Otherwise only Admin's overview has it. */
export const startGuide = () => kept.set(modeName, "guide");

/** @type {((page: Page) => Promise<Step>)[]} */
const steps = [
    async ({ signal }) => ({
        control: pageLink("Send your first logs", "send"),
        note: "From a host, Docker or your code",
        isDone: Boolean((await getJSON("labels?since=168h", signal)).data?.length),
    }),
    async ({ signal }) => {
        /** @type {{receivers: {tested?: boolean}[]}} */
        const { receivers } = await api("admin/receivers", { signal });
        return {
            control: pageLink("Get notified", "admin", "receivers"),
            note: receivers.length ? "Test your receiver" : "By chat, pager or e-mail",
            isDone: receivers.some(({ tested }) => tested !== false),
        };
    },
    async ({ signal, refresh }) => ({
        control: action("Add recommended rules", () => openRecommended(refresh)),
        note: "Alerts for outages and new errors",
        isDone: (await recommendedGroups({ signal })).some(({ installed }) => installed),
    }),
    async ({ signal }) => {
        const { users } = await api("users", { signal });
        return {
            control: pageLink("Invite a colleague", "admin", "people"),
            note: "They choose their own password",
            isDone: users.length > 1 || (await api("sign-on", { signal })).singleSignOn,
        };
    },
];

/** @type {(step: Step, value: number, isNext: boolean) => HTMLElement} */
function item({ control, note, isDone }, value, isNext) {
    control.addEventListener("click", startGuide);
    const attributes = { value, class: isDone && "done", "aria-current": isNext ? "step" : null };
    return el("li", attributes, control, el("small", {}, isDone ? "Done" : note));
}

/** @type {(page: Page, isOverview: boolean) => Promise<HTMLElement | null>} */
async function draw(page, isOverview) {
    const mode = kept.get(modeName, "");
    const isWanted = mode === "guide" || (isOverview && mode !== "hidden");
    if (!isWanted || !page.session.manages) return null;
    // A step cannot be checked before a tenant is selected, or while the ruler is disabled.
    const results = await Promise.allSettled(steps.map((step) => step(page)));
    const known = results.flatMap((result) => (result.status === "fulfilled" ? result.value : []));
    const open = known.filter(({ isDone }) => !isDone);
    const isComplete = !open.length && known.length === steps.length;
    if (!open.length && !(isComplete && mode === "guide")) return null;
    const hide = () => {
        kept.set(modeName, "hidden");
        list.remove();
    };
    const heading = el(
        "div",
        {},
        el("b", {}, isComplete ? "Setup is complete" : "Get started"),
        el("span", {}, `${known.length - open.length} of ${known.length} done`),
        action("Hide", hide, { kind: "quiet", label: "Hide the checklist" }),
    );
    const items = known.map((step, index) => item(step, index + 1, step === open[0]));
    const attributes = { class: "checklist", "aria-label": "Get started" };
    const list = el("nav", attributes, heading, el("ol", {}, items));
    return list;
}

/** Redraws the list that is shown. */
let update = async () => {};
changes.addEventListener("change", () => update());

/** @type {(page: Page, isOverview?: boolean) => Promise<HTMLElement>} */
export async function checklist(page, isOverview = false) {
    const box = el("div", {}, await draw(page, isOverview));
    update = async () => {
        if (box.offsetParent) box.replaceChildren((await draw(page, isOverview)) ?? "");
    };
    return box;
}
