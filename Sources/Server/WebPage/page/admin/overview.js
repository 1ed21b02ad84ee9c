// Admin's first section: status, pending destruction, running queries and rejected pushes.
import { showDestruction } from "../shell/destruction.js";
import { showQueries } from "../shell/queries.js";
import { showRejections } from "../shell/rejections.js";
import { section } from "./parts.js";
import { serverStatus } from "./status.js";

/** @param {import("./parts.js").Context} context */
export async function render({ session, zone, isAdmin, signal }) {
    const seesAll = isAdmin || !session.name;
    const server = section("Server status", {});
    const destruction = section("Pending destruction", {});
    const queries = section("Running queries", {});
    const rejections = section("Rejected pushes", {});
    await showRejections(rejections, zone);
    server.append(await serverStatus(isAdmin, signal));
    if (seesAll) showDestruction(destruction, zone);
    showQueries(queries, seesAll);
    return [server, seesAll && destruction, queries, rejections];
}
