// The counterpart of DriverWriters for the Node driver. Any error that reaches this program ends it.
const assert = require('assert');
const fs = require('fs');
const {setTimeout: pause} = require('timers/promises');
const {MongoClient} = require('mongodb');

const WRITERS = 4;
const uri = process.argv[2];

async function write(client, db, writer) {
    const ids = [];
    while (!fs.existsSync('stop')) {
        const id = `${writer}.${ids.length}`;
        await db.collection('events').insertOne({_id: id});
        await db.collection('counters').updateOne({_id: writer}, {$inc: {n: 1}}, {upsert: true});
        await client.withSession(session => session.withTransaction(async () => {
            await db.collection('ledger').insertOne({id, amount: 1}, {session});
            await db.collection('ledger').insertOne({id, amount: -1}, {session});
        }));
        ids.push(id);
        await pause(100);
    }
    return ids;
}

async function watch(stream) {
    const ids = [];
    for await (const event of stream) {
        if (event.documentKey._id === 'end') {
            return ids;
        }
        ids.push(event.documentKey._id);
    }
    assert.fail('the change stream has ended');
}

async function main() {
    await assert.rejects(MongoClient.connect(uri.replace('@', 'wrong@')), {codeName: 'AuthenticationFailed'});
    const client = await MongoClient.connect(uri);
    const db = client.db('node');
    const stream = db.collection('events').watch();
    await stream.tryNext(); // Opens the stream before the first write.
    const seen = watch(stream);
    const written = (await Promise.all(Array.from({length: WRITERS}, (_, n) => write(client, db, n)))).flat();
    await db.collection('events').insertOne({_id: 'end'});
    assert.deepStrictEqual((await seen).sort(), written.sort());
    await client.close();
    console.log(`acknowledged ${written.length}`);
}

main();
