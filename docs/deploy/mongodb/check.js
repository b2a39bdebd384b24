// Lists the objects of $DATABASE that mongorestore would change or reject, and the server's own settings.
// See docs/how-to/move-mongodb.md.
const source = db.getSiblingDB(process.env.DATABASE);
const obstacles = [];

for (const {name, type, options} of source.getCollectionInfos()) {
  if (type === 'view' || name.startsWith('system.')) {
    continue;
  }
  const collection = source.getCollection(name);
  const report = problem => obstacles.push(`${source.getName()}.${name} ${problem}`);
  if (options.capped && options.clusteredIndex) {
    report('is capped and clustered. Copy it with $out, and drop it.');
  }
  if (options.capped) {
    const {count, size} = collection.stats();
    if (count > (options.max || Infinity) || size > options.size) {
      report('exceeds its cap, and would lose documents. Raise the cap with collMod.');
    }
  }
  const indexes = collection.getIndexes();
  const {metaField, timeField} = options.timeseries ?? {};
  const standard = `${metaField}_1_${timeField}_1`;
  if (metaField && !indexes.some(index => index.name === standard && !index.hidden)) {
    report(`would get the default index ${standard}. Create or unhide that index.`);
  }
  const seen = new Set();
  for (const index of indexes) {
    const signature = EJSON.stringify([index.key, index.collation, index.partialFilterExpression,
      index.wildcardProjection, !index.unique, !index.sparse]);
    if (seen.has(signature)) {
      report(`has the index ${index.name}, which repeats another one. Drop the index.`);
    }
    seen.add(signature);
    if (index.weights && 'expireAfterSeconds' in index) {
      report(`has the index ${index.name}, which is a text index with a TTL. Drop the index.`);
    }
  }
}
for (const user of db.getSiblingDB('admin').system.users.find(
  {db: source.getName(), 'authenticationRestrictions.serverAddress': {$exists: true}}).toArray()) {
  obstacles.push(`The user ${user._id} could not log in. Remove serverAddress from its restrictions.`);
}

try {
  const {setParameter = {}, operationProfiling = {}} = db.adminCommand({getCmdLineOpts: 1}).parsed;
  const settings = Object.entries({
    ...setParameter,
    slowms: operationProfiling.slowOpThresholdMs,
    slowOpSampleRate: operationProfiling.slowOpSampleRate,
  });
  for (const [name, value] of settings.filter(setting => setting[1] !== undefined)) {
    print(`The server has ${name}=${value}. Set it with 'shareddb engine-setting set', or in ENGINE_OPTIONS.`);
  }
} catch (error) {
  print(`The server's settings are unknown: ${error}`);
}

print(obstacles.join('\n') || 'The check found no obstacle.');
quit(obstacles.length ? 1 : 0);
