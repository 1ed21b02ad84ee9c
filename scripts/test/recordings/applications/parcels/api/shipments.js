const fs = require("node:fs/promises");
const { query } = require("./database");

async function call(url, options) {
    const response = await fetch(url, options);
    if (!response.ok) throw new Error(`${new URL(url).host} answered ${response.status}`);
    return response.json();
}

exports.show = async (request, response) => {
    const [shipment] = await query("SELECT * FROM shipments WHERE id = ?", [request.params.id]);
    if (!shipment) return response.sendStatus(404);
    response.json(shipment);
};

exports.signature = async (request, response) => {
    const [shipment] = await query("SELECT * FROM shipments WHERE id = ?", [request.params.id]);
    response.send(shipment.signature.trim());
};

exports.create = async (request, response) => {
    const { grams } = request.body;
    if (!(grams > 0)) return response.status(422).json({ error: "grams must be positive" });
    const { insertId } = await query("INSERT INTO shipments (grams) VALUES (?)", [grams]);
    await fs.writeFile(`/srv/parcels/labels/${insertId}.zpl`, `^XA^FD${insertId}^FS^XZ`);
    response.status(201).json({ id: insertId });
};

exports.quote = async (request, response) => {
    response.json(await call(`http://127.0.0.1:8080/rates/${Number(request.query.zone) || 1}`));
};

exports.checkout = async (request, response) => {
    await call("https://payments.example.com/v1/charges", { method: "POST" });
    await query("UPDATE shipments SET paid = 1 WHERE id = ?", [request.body.shipment]);
    response.sendStatus(201);
};
