// Runs the typical work of a Mongoose application against the URI in the argument, and prints each result.
// The output contains no generated ID and no time, so two servers must produce the same text.
const mongoose = require('mongoose');
const { Readable } = require('node:stream');
const { pipeline } = require('node:stream/promises');

const { Schema } = mongoose;
const connection = mongoose.createConnection(process.argv[2],
  { dbName: 'mongoose', autoIndex: false, autoCreate: false });
const range = (count, make) => Array.from({ length: count }, (_, i) => make(i));
const describe = e =>
  ({ error: e.name, code: e.code, key: e.keyValue, labels: e.errorLabels, paths: e.errors && Object.keys(e.errors) });

async function show(name, action) {
  console.log(`${name}: ${JSON.stringify(await (async () => action())().catch(describe))}`);
}

/** Shows an action that must succeed, so that equal failures on both servers cannot hide a broken script. */
async function step(name, action) {
  console.log(`${name}: ${JSON.stringify(await action())}`);
}

const userSchema = new Schema({
  _id: Number,
  email: { type: String, required: true, unique: true, lowercase: true },
  name: { type: String, index: { collation: { locale: 'de', strength: 1 } } },
  balance: { type: Number, min: 0, default: 100 },
  tags: [String],
  settings: { type: Map, of: String },
  place: { type: [Number], index: '2dsphere', default: undefined },
}, { optimisticConcurrency: true });
userSchema.virtual('posts', { ref: 'Post', localField: '_id', foreignField: 'author' });
const postSchema = new Schema({
  _id: Number,
  author: { type: Number, ref: 'User' },
  title: { type: String, text: true },
  price: Schema.Types.Decimal128,
  comments: [new Schema({ by: { type: Number, ref: 'User' }, text: String }, { _id: false })],
  expires: { type: Date, expires: 3600 },
});
postSchema.index({ author: 1, title: -1 }, { unique: true, partialFilterExpression: { title: { $exists: true } } });
const User = connection.model('User', userSchema);
const Post = connection.model('Post', postSchema);
const Video = Post.discriminator('Video', new Schema({ seconds: Number }));
const Reading = connection.model('Reading',
  new Schema({ at: Date, value: Number }, { timeseries: { timeField: 'at' } }));
const Log = connection.model('Log', new Schema({ _id: Number }, { capped: { size: 4096, max: 3 } }));
const balances = () => User.find().sort('_id').select('balance').lean();
const indexes = async model => (await model.listIndexes()).sort((a, b) => a.name.localeCompare(b.name));

async function models() {
  for (const model of [User, Post, Reading, Log]) await model.createCollection();
  await step('index builds', () =>
    Promise.all([User, Post].map(model => model.createIndexes().then(() => indexes(model)))));
  await step('create', () => User.create([
    { _id: 1, email: 'ADA@example.org', name: 'Äda', tags: ['a'], settings: { theme: 'dark' }, place: [13.4, 52.5] },
    { _id: 2, email: 'bob@example.org', name: 'Bob', place: [2.3, 48.9] },
  ]));
  await show('duplicate', () => User.create({ _id: 3, email: 'ada@example.org' }));
  await show('invalid', () => User.create({ _id: 3, balance: -1 }));
  await Post.insertMany(range(500, i => ({
    _id: i, author: 1 + i % 2, title: `post ${i} about ${i % 100 ? 'tea' : 'coffee'}`, price: `${i}.10`,
    comments: [{ by: 2 - i % 2, text: 'x'.repeat(i) }],
  })));
  await step('discriminator', () => Video.create({ _id: 500, author: 1, seconds: 7 }).then(() => Video.find().lean()));
  await step('collation', () => User.find({ name: 'ada' }).collation({ locale: 'de', strength: 1 }).lean());
  await step('text search', () => Post.find({ $text: { $search: 'coffee' } }).sort('_id').select('price').lean());
  await step('near', () =>
    User.find().near('place', { center: { type: 'Point', coordinates: [2, 48] } }).select('name').lean());
  await step('upsert', () => User.findOneAndUpdate({ _id: 3 }, { email: 'cy@example.org' },
    { upsert: true, returnDocument: 'after' }).lean().then(user => [user.email, user.balance]));
  await show('bulk write', () => Post.bulkWrite([
    { updateMany: { filter: { author: 2 }, update: { $set: { 'comments.$[].text': 'edited' } } } },
    { insertOne: { document: { _id: 1 } } },
    { deleteOne: { filter: { _id: 499 } } },
  ], { ordered: false }).catch(e => [e.code, e.result]));
  const [first, second] = [await User.findById(1), await User.findById(1)];
  await first.set({ name: 'Ada' }).save();
  await show('version conflict', () => second.set({ name: 'Lost' }).save());
  await step('cursor', async () => {
    let sum = 0;
    await Post.find().sort('_id').cursor({ batchSize: 50 }).eachAsync(post => (sum += post._id));
    return [sum, await Post.countDocuments(), await Post.estimatedDocumentCount(), await Post.distinct('author')];
  });
  await step('populate', () => Post.findById(1).populate('author', 'email').populate('comments.by', 'name').lean());
  await step('virtual populate', () => User.find().sort('_id').select('name')
    .populate({ path: 'posts', select: 'title', perDocumentLimit: 2, options: { sort: '_id' } }).lean());
  await step('aggregate', () => Post.aggregate().group({ _id: '$author', total: { $sum: '$price' } })
    .lookup({ from: 'users', localField: '_id', foreignField: '_id', as: 'user' })
    .project({ total: 1, 'user.email': 1 }).sort('_id'));
  await Reading.insertMany(range(10, i => ({ at: new Date(i * 1000), value: i })));
  await step('time series', () => Reading.aggregate().group({ _id: null, mean: { $avg: '$value' } }));
  await step('capped', () => Log.insertMany(range(5, _id => ({ _id }))).then(() => Log.find().lean()));
  await step('own writes with w=1', async () => {
    let found = 0;
    for (let _id = 1000; _id < 1050; _id++) {
      await new Post({ _id }).save({ w: 1 });
      found += await Post.countDocuments({ _id });
    }
    return found;
  });
  await step('GridFS', async () => {
    const files = new mongoose.mongo.GridFSBucket(connection.db);
    await pipeline(Readable.from([Buffer.alloc(600000, 7)]), files.openUploadStream('file'));
    return Buffer.concat(await files.openDownloadStreamByName('file').toArray()).equals(Buffer.alloc(600000, 7));
  });
}

async function transactions() {
  const transfer = (amount, fail) => connection.transaction(async session => {
    await User.updateOne({ _id: 1 }, { $inc: { balance: -amount } }, { session });
    await User.updateOne({ _id: 2 }, { $inc: { balance: amount } }, { session });
    if (fail) await User.create([{ _id: 1, email: 'again@example.org' }], { session });
  });
  await step('concurrent transfers', () => Promise.all(range(5, i => transfer(i))).then(balances));
  await show('failed transfer', () => transfer(50, true));
  const [one, other] = [await connection.startSession(), await connection.startSession()];
  one.startTransaction();
  other.startTransaction();
  await User.updateOne({ _id: 1 }, { balance: 1 }, { session: one });
  await step('isolation', async () => [await balances().session(one), await balances()]);
  await show('write conflict', () => User.updateOne({ _id: 1 }, { balance: 2 }, { session: other }));
  await show('commit after the conflict', () => other.commitTransaction());
  await step('commit', () => one.commitTransaction().then(balances));
}

async function changeStreams() {
  const { operationTime } = await connection.db.command({ ping: 1 });
  await Log.create({ _id: 9 });
  await User.create({ _id: 4, email: 'di@example.org' });
  await connection.transaction(session => User.updateOne({ _id: 4 }, { $push: { tags: 'new' } }, { session }));
  await User.deleteOne({ _id: 4 });
  const read = async (options, count) => {
    const stream = User.watch([{ $match: { 'documentKey._id': 4 } }], options);
    const events = [];
    await new Promise((resolve, reject) =>
      stream.on('error', reject).on('change', event => events.push(event) === count && resolve()));
    await stream.close();
    return events;
  };
  const summary = events => events.map(e => [e.operationType, e.ns, e.fullDocument, e.updateDescription]);
  const events = await read({ startAtOperationTime: operationTime }, 3);
  await step('change stream', () => summary(events));
  await step('resumed change stream', () => read({ resumeAfter: events[0]._id }, 2).then(summary));
}

async function migrations() {
  const { db } = connection;
  await step('rename a field', () => db.collection('users').updateMany({}, { $rename: { name: 'fullName' } }));
  await step('backfill', () => db.collection('posts').updateMany({}, [{ $set: { count: { $size: '$comments' } } }]));
  const Next = connection.model('Next',
    new Schema({ _id: Number, fullName: { type: String, unique: true, sparse: true } }), 'users');
  await step('sync indexes', async () => [await Next.diffIndexes(), await Next.syncIndexes(), await indexes(Next)]);
  await show('unique index on duplicates', () =>
    db.collection('posts').createIndex({ count: 1 }, { unique: true }).catch(e => e.code));
  await db.command({ collMod: 'users', validator: { $jsonSchema: { required: ['email'] } } });
  await show('validator', () => Next.create({ _id: 9 }));
  await Post.aggregate([{ $group: { _id: '$count', posts: { $sum: 1 } } }, { $merge: 'totals' }]);
  await db.renameCollection('totals', 'statistics');
  await db.createCollection('summary', { viewOn: 'statistics', pipeline: [{ $sort: { _id: 1 } }] });
  await step('view', () => db.collection('summary').find().toArray());
  await step('collections', async () => (await db.listCollections().toArray())
    .map(({ name, type, options }) => [name, type, options]).sort());
}

(async () => {
  await connection.asPromise();
  for (const part of [models, transactions, changeStreams, migrations]) await part();
  await connection.dropDatabase();
  await connection.close();
  console.log('finished');
})();
