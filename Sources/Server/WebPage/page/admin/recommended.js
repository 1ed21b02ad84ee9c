// Installs the recommended alert rules.
import { el, toast } from "../common/dom.js";
import { manualLink } from "../common/links.js";
import { formDialog } from "./forms.js";
import { api, badge, styles } from "./parts.js";

/** @typedef {{installed: boolean, alerts: string[]}} Group */

/** @type {(options?: object) => Promise<Group[]>} */
export const recommendedGroups = async (options) =>
    (await api("recommended_rules", { ...options, isForAllTenants: false })).groups;

/** @param {() => Promise<void>} done */
export async function openRecommended(done) {
    const [groups] = await Promise.all([recommendedGroups(), styles]);
    const missing = groups.filter(({ installed }) => !installed).flatMap(({ alerts }) => alerts);
    if (!missing.length) return toast("The recommended rules are already installed");
    const names = [...new Set(missing)].map((name) => badge(name));
    const content = [
        el("p", {}, "They watch all services for outages, new errors and logs that stop."),
        el("div", { class: "buttons" }, names),
        el(
            "p",
            {},
            "They will be listed under Alerts. ",
            manualLink("How they work", "start/production:recommended-rules"),
        ),
    ];
    formDialog("Recommended rules", content, {
        submit: "Add rules",
        async run() {
            await recommendedGroups({ method: "POST" });
            toast("Rules added");
            await done();
        },
    });
}
