const express = require("express");
const morgan = require("morgan");
const shipments = require("./shipments");

const app = express();
app.set("trust proxy", "loopback");
app.use(morgan("combined"));
app.use(express.json());

const route = (handler) => (request, response, next) => handler(request, response).catch(next);

app.get("/api/shipments/:id", route(shipments.show));
app.get("/api/shipments/:id/signature", route(shipments.signature));
app.post("/api/shipments", route(shipments.create));
app.get("/api/quotes", route(shipments.quote));
app.post("/api/checkout", route(shipments.checkout));

app.listen(3000, "127.0.0.1", () => console.log("api listening on port 3000"));
