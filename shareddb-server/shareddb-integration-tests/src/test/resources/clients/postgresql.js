// Uses the features of node-postgres on the database whose URL is the argument.
const assert = require('node:assert/strict');
const {once} = require('node:events');
const {Pool} = require('pg');

async function main() {
  const pool = new Pool({connectionString: process.argv[2], max: 4, ssl: {rejectUnauthorized: false}});
  await pool.query('CREATE TABLE t (n int PRIMARY KEY, data jsonb)');
  await Promise.all(Array.from({length: 40}, async (_, n) => {
    await pool.query('INSERT INTO t VALUES ($1, $2)', [n, {n}]);
    const found = await pool.query({name: 'find', text: 'SELECT data FROM t WHERE n = $1', values: [n]});
    assert.deepEqual(found.rows, [{data: {n}}]);
  }));
  const client = await pool.connect();
  assert.equal((await client.query({text: 'SELECT n FROM t', rows: 7})).rows.length, 40);
  await client.query('BEGIN');
  await assert.rejects(client.query('INSERT INTO t VALUES ($1)', [1]), {code: '23505'});
  await client.query('ROLLBACK');
  await client.query('LISTEN news');
  const [[notification]] = await Promise.all([once(client, 'notification'), pool.query("NOTIFY news, 'hello'")]);
  assert.equal(notification.payload, 'hello');
  client.release();
  await pool.end();
  console.log('ok');
}

main();
