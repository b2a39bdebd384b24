// The requests for settings, secrets, tokens and the audit log.
import { endpoint, flags, get, shellQuote } from '../endpoints.js';

/** @typedef {import('../endpoints.js').Request} Request */

const AUDIT_PAGE_SIZE = 50;

/** @type {(position: { search?: string, before?: string }) => Request} */
export const audit = ({ search, before }) => {
  const query = { limit: AUDIT_PAGE_SIZE, search, before };
  return get('/v1/audit', `audit list${flags(query)}`, query);
};
/** @type {(options: { format: 'chain' | 'csv', search?: string }) => Request} */
export const exportAudit = (options) => get('/v1/audit/export', `audit export${flags(options)}`, options);
/** @type {() => Request} */
export const verifyAudit = () => endpoint('POST', '/v1/audit/verify', { cli: 'audit verify' });

/** @type {() => Request} */
export const settings = () => get('/v1/settings', 'setting list');

/**
 * @param {Record<string, string | null>} values the new values by name; null resets a setting
 * @returns {Request}
 */
export function saveSettings(values) {
  const assignments = Object.entries(values).map(([name, value]) => `${name}=${value === null ? '' : shellQuote(value)}`);
  const onlyResets = Object.values(values).every((value) => value === null);
  const cli = onlyResets ? `setting reset ${Object.keys(values).join(' ')}` : `setting set ${assignments.join(' ')}`;
  return endpoint('PATCH', '/v1/settings', { body: values, cli });
}

/** @type {() => Request} */
export const engineSettings = () => get('/v1/engine/settings', 'engine-setting list --all');

/**
 * @param {string} name
 * @param {string | null} value null resets the setting
 * @param {string} node empty for all nodes
 * @returns {Request}
 */
export function changeEngineSetting(name, value, node) {
  const command = value === null ? `reset ${shellQuote(name)}` : `set ${shellQuote(`${name}=${value}`)}`;
  const target = node ? { node } : {};
  const body = { values: { [name]: value }, ...target };
  return endpoint('PATCH', '/v1/engine/settings', { body, cli: `engine-setting ${command}${flags(target)}` });
}

/** @type {() => Request} */
export const access = () => get('/v1/access', 'setting access');
/** @type {(address: string) => Request} */
export const checkAddress = (address) => get('/v1/access/check', `setting check-address ${shellQuote(address)}`, { address });

/** @type {(name: string) => string} */
const secretPath = (name) => `/v1/secrets/${encodeURIComponent(name)}`;
/** @type {() => Request} */
export const secrets = () => get('/v1/secrets', 'secret list');
/** @type {(name: string) => Request} */
export const readSecret = (name) => get(secretPath(name), `secret get ${shellQuote(name)}`);
/** @type {(name: string, value: string) => Request} */
export const createSecret = (name, value) =>
  endpoint('PUT', secretPath(name), {
    query: { ifAbsent: true },
    body: { value },
    cli: `secret set ${shellQuote(name)} --if-absent < value.txt`,
  });
/** @type {(name: string, value: string) => Request} */
export const replaceSecret = (name, value) =>
  endpoint('PUT', secretPath(name), { body: { value }, cli: `secret set ${shellQuote(name)} < value.txt` });
/** @type {(name: string) => Request} */
export const deleteSecret = (name) => endpoint('DELETE', secretPath(name), { cli: `secret delete ${shellQuote(name)}` });

/** @type {() => Request} */
export const tokens = () => get('/v1/tokens', 'token list');
/** @type {(token: { name: string, scope: string, days: number | null }) => Request} */
export const createToken = (token) => endpoint('POST', '/v1/tokens', { body: token, cli: `token create${flags(token)}` });
/** @type {(id: string) => Request} */
export const revokeToken = (id) => endpoint('DELETE', `/v1/tokens/${id}`, { cli: `token revoke ${id}` });
