// Builds requests with their command line equivalents. The same object is sent and shown, so the two cannot differ.
// The requests of the login and the cluster are here, and those of the other pages are in requests/.

/** @typedef {{ method: string, path: string, body?: any, cli?: string | false, file?: File }} Request */

import { toQuery } from './router.js';

export const shellQuote = (value) =>
  /^[\w.,:/@=-]+$/.test(value) ? String(value) : `'${String(value).replaceAll("'", `'\\''`)}'`;

/** @type {(method: string, path: string, parts?: { query?: object, body?: any, cli?: string | false }) => Request} */
export const endpoint = (method, path, { query = {}, body, cli } = {}) => ({
  method,
  path: path + toQuery(query),
  body,
  cli: cli && `shareddb ${cli}`,
});
/** @type {(path: string, cli?: string, query?: object) => Request} */
export const get = (path, cli, query) => endpoint('GET', path, { cli, query });

/** { since: '1h', wait: true, table: '' } becomes " --since 1h --wait". */
export const flags = (values) =>
  Object.entries(values)
    .filter(([, value]) => value !== undefined && value !== null && value !== '' && value !== false)
    .map(([name, value]) => ` --${name}${value === true ? '' : ` ${shellQuote(value)}`}`)
    .join('');

/** The option for a :parameter; bytes are { base64 }. */
export const parameter = (name, value) =>
  ` -p ${name}${typeof value === 'string' ? `=${shellQuote(value)}` : `:=${shellQuote(JSON.stringify(value))}`}`;

/** What a change would do and what stands in its way; changes nothing. */
export const dryRun = (request) => ({
  ...request,
  path: `${request.path}${request.path.includes('?') ? '&' : '?'}dryRun=true`,
  cli: request.cli && `${request.cli.replace(' --wait', '')} --dry-run`,
});

// Login
export const whoAmI = () => get('/v1/login');
export const login = (user, password) => endpoint('POST', '/v1/login', { body: { user, password } });
export const logout = () => endpoint('DELETE', '/v1/login');

// Cluster and nodes
export const cluster = () => get('/v1/cluster', 'status');
export const metrics = (range) => get('/v1/metrics', `status --history ${range}`, { range });
export const node = (id) => get(`/v1/nodes/${encodeURIComponent(id)}`, `node show ${shellQuote(id)}`);
export const removeNode = (id) => endpoint('DELETE', `/v1/nodes/${id}`, { cli: `node remove ${id}` });
export const switchover = (to) => endpoint('POST', '/v1/cluster/switchover', { body: { to }, cli: `cluster switchover ${to}` });
export const restartCluster = () => endpoint('POST', '/v1/cluster/restart', { body: {}, cli: 'cluster restart' });
export const drain = (id) => endpoint('POST', `/v1/nodes/${id}/drain`, { cli: `node drain ${id}` });
export const resume = (id) => endpoint('POST', `/v1/nodes/${id}/resume`, { cli: `node resume ${id}` });
export const reseed = (id) => endpoint('POST', `/v1/nodes/${id}/reseed`, { cli: `node reseed ${id} --wait` });
export const events = () => get('/v1/events', 'event list');
export const operation = (id) => get(`/v1/operations/${id}`, `operation show ${id}`);
export const cancelOperation = (id) => endpoint('DELETE', `/v1/operations/${id}`, { cli: `operation cancel ${id}` });

/** The request as a curl command. The token comes from the environment; secret values never appear. */
export function curl({ method, path, body, file }) {
  const lines = [
    `curl${method === 'GET' ? '' : ` -X ${method}`} ${shellQuote(location.origin + path)}`,
    '-H "Authorization: Bearer $SHAREDDB_TOKEN"',
  ];
  if (file) lines.push(`-H 'Content-Type: application/octet-stream'`, `-T ${shellQuote(file.name)}`);
  if (body)
    lines.push(
      `-H 'Content-Type: application/json'`,
      path.startsWith('/v1/secrets') ? '-d @value.json' : `-d ${shellQuote(JSON.stringify(body))}`,
    );
  return lines.join(' \\\n  ');
}
