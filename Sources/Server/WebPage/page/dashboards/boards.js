// Chooses among the team's own dashboards and those that come with Sigyn.
import { postJSON } from "../common/api.js";
import { byId, el, notice } from "../common/dom.js";
import { showDashboard as showBuiltIn } from "./dashboard.js";
import { showOwn } from "./own.js";
import { view } from "../common/state.js";
import { listBoards } from "./stored.js";

/** @param {import("./own.js").Context} context */
async function shippedBoards({ from, to, signal }) {
    /** @type {string[][]} if these fail, so do the panels, which show the error */
    const [jobs, series] = await Promise.all(
        ["job", "__metric__"].map((name) =>
            postJSON(`label/${name}/values`, { start: from, end: to }, signal).then(
                ({ data }) => data ?? [],
                () => [],
            ),
        ),
    );
    signal.throwIfAborted();
    return [
        { id: "alb", name: "Load balancers", hasData: jobs.includes("aws_alb") },
        { id: "cloudfront", name: "CloudFront", hasData: jobs.includes("aws_cloudfront") },
        { id: "logs", name: "Logs", hasData: true },
        { id: "errors", name: "Service health", hasData: true },
        { id: "metrics", name: "Metrics", hasData: series.length > 0 },
        { id: "aws", name: "AWS metrics", hasData: series.some((name) => name.startsWith("aws_")) },
    ].filter(({ id, hasData }) => hasData || id === view.dashboard);
}

/**
 * Returns its title.
 * @param {import("./own.js").Context} context
 * @param {(share: number) => void} progress
 */
export async function showDashboard(context, progress) {
    const isOwn = /^[0-9a-f]{24}$/.test(view.dashboard);
    const { dashboards, warnings } = await listBoards(context.signal).catch((error) => {
        if (isOwn || error.status === 401 || context.signal.aborted) throw error;
        return {
            dashboards: [],
            warnings: [`Cannot list your team's dashboards: ${error.message}`],
        };
    });
    const shipped = await shippedBoards(context);
    const board =
        view.dashboard === "first"
            ? dashboards[0]
            : dashboards.find(({ id }) => id === view.dashboard);
    notice(
        [
            ...warnings,
            ...(isOwn && !board ? ["The dashboard of this link has been renamed or deleted."] : []),
        ].join("\n"),
    );
    view.dashboard = (board ?? shipped.find(({ id }) => id === view.dashboard) ?? shipped[0]).id;
    byId("boards").replaceChildren(
        ...[...dashboards, ...shipped].map(({ id, name }) => {
            const onclick = () => context.go({ dashboard: id, variables: {} });
            return el(
                "button",
                {
                    type: "button",
                    id: `board-${id}`,
                    class: "quiet",
                    "aria-pressed": id === view.dashboard,
                    onclick,
                },
                name,
            );
        }),
    );
    if (board) return showOwn(board, context, progress);
    if (["metrics", "aws"].includes(view.dashboard))
        return (await import("./metrics.js")).showMetrics(context, progress);
    return showBuiltIn(context, progress);
}
