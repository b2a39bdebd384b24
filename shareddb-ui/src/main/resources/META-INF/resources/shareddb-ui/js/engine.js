// The cluster's engine family: its features, its SQL syntax and its command line client.

const RETRY_MILLIS = 3000;

/** The response of GET /v1/engine. No page is rendered before it has arrived. */
export const engine = {};

export async function loadEngine() {
  for (;;) {
    const description = await fetch(`${location.origin}/v1/engine`).then((response) => response.json()).catch(() => ({}));
    if (description.family) return Object.assign(engine, description);
    await new Promise((resolve) => setTimeout(resolve, RETRY_MILLIS));
  }
}

export const supports = (feature) => engine.features.includes(feature);

/** `login`: { host, port, user, password }. Without a password, the client prompts for it. */
export const clientCommand = (login) =>
  (login.password ? engine.clientCommandWithPassword : engine.clientCommand).replace(/\{(\w+)\}/g, (_, name) => login[name]);

/** Identifies a table of GET /v1/databases: [database, name], or [database, schema, name] if the engine has schemas. */
export const pathOf = (db, { schema, name }) => [db.name, schema, name].filter(Boolean);

/** Returns the database that a session must use to reach the table, or undefined if any session reaches it. */
export const sessionDatabase = (table) => (table.length > 2 ? table[0] : undefined);

export function quoted(name) {
  const quote = engine.syntax.identifierQuote;
  return quote + name.replaceAll(quote, quote + quote) + quote;
}

/** Returns the qualified name of a table. A schema may be a reserved word, so only `public` stays unquoted. */
export function sqlName(table) {
  const [owner, name] = table.slice(-2);
  const plain = (text) => (/^[a-z_][a-z\d_]*$/.test(text) ? text : quoted(text));
  return `${table.length > 2 && owner !== 'public' ? quoted(owner) : plain(owner)}.${plain(name)}`;
}
