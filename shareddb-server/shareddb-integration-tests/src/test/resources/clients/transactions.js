// Runs one transaction with mysql2's pool for each id on the standard input. DriverClient describes the protocol.
const pool = require("mysql2/promise").createPool(process.argv[2]);

async function main() {
  for await (const id of require("node:readline").createInterface({ input: process.stdin })) {
    const connection = await pool.getConnection();
    try {
      await connection.beginTransaction();
      await connection.query("SELECT MAX(id) FROM visits");
      await connection.execute("INSERT INTO visits VALUES (?)", [id]);
      await connection.commit();
      console.log("ok");
    } catch (error) {
      await connection.rollback();
      console.log(JSON.stringify(error.message));
    } finally {
      connection.release();
    }
  }
  await pool.end();
}

main();
