// The counterpart of DriverWriters for mongosh, with a single writer. Any error that reaches this script ends it.
const data = db.getSiblingDB('mongosh');
const session = db.getMongo().startSession();
const ledger = session.getDatabase('mongosh').ledger;
const stream = data.events.watch();

function insertAndWatch(id) {
    data.events.insertOne({_id: id});
    let event = null;
    while (!event) {
        event = stream.tryNext();
    }
    assert.strictEqual(event.documentKey._id, id);
}

assert.strictEqual(rs.status().members.length, 3);
let count = 0;
while (!fs.existsSync('stop')) {
    const id = String(count++);
    insertAndWatch(id);
    data.counters.updateOne({_id: 0}, {$inc: {n: 1}}, {upsert: true});
    session.withTransaction(() => {
        ledger.insertOne({id, amount: 1});
        ledger.insertOne({id, amount: -1});
    });
    sleep(50);
}
insertAndWatch('end');
print(`acknowledged ${count}`);
