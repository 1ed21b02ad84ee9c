const { promisify } = require("node:util");
const mysql = require("mysql");

const pool = mysql.createPool({
    host: "127.0.0.1",
    user: "parcels",
    password: "parcels",
    database: "parcels",
    connectionLimit: 10,
    queueLimit: 20,
});

exports.query = async (statement, values) => {
    const connection = await promisify(pool.getConnection).call(pool);
    try {
        return await promisify(connection.query).call(connection, statement, values);
    } finally {
        connection.release();
    }
};
