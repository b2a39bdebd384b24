// The databases and their tables, with the number of rows in each.
import { html, useEffect, useRef, useState } from '../../preact.js';
import { Icon } from '../../components/icons.js';
import { pathOf } from '../../engine.js';
import { bytes, compact, visible } from '../../format.js';
import { href } from '../../router.js';

/** @typedef {{ schema: string | undefined, name: string, kind: string, rows: number, bytes: number }} Table */
/** @typedef {{ name: string, bytes: number, tables: Table[] }} Database */

const MAX_LISTED_TABLES = 500;
const MAX_EXPANDED_MATCHES = 20;

/** @param {Table} table */
const labelOf = ({ schema = 'public', name }) => (schema === 'public' ? name : `${schema}.${name}`);

/** @param {{ table: Table, counted?: number }} props `counted` is the exact number of rows, if it is known */
function RowCount({ table, counted }) {
  if (table.kind !== 'table') return html`<small>${table.kind}</small>`;
  if (counted !== undefined) return html`<small title="Counted rows">${counted}</small>`;
  // An engine reports 0 or 1 until it has collected statistics, and nothing for a locked table.
  if (table.rows <= 1) return html`<small title="The engine has no estimate of the rows">?</small>`;
  return html`<small title="The engine's estimate of the rows">~${compact(table.rows)}</small>`;
}

/**
 * @param {{ database: Database, tables: Table[], current: string[], counted?: number, expanded: boolean }} props
 *     `tables` are those that match the search. `expanded` is the state until the user changes it.
 */
function DatabaseEntry({ database, tables, current, counted, expanded }) {
  const [open, setOpen] = useState(expanded);
  useEffect(() => setOpen(expanded), [expanded]);
  const entries = () => html`
    <ul>
      ${tables.slice(0, MAX_LISTED_TABLES).map((table) => {
        const link = href(['data', ...pathOf(database, table)]);
        const isCurrent = link === href(['data', ...current]);
        return html`<li key=${link}>
          <a href=${link} aria-current=${isCurrent ? 'page' : undefined}>
            <${Icon} name="table" size=${14} />
            <span class="name" title=${labelOf(table)}>${visible(labelOf(table))}</span>
            <${RowCount} table=${table} counted=${isCurrent ? counted : undefined} />
          </a>
        </li>`;
      })}
    </ul>
    ${tables.length > MAX_LISTED_TABLES && html`<p class="hint">
      These are the first ${MAX_LISTED_TABLES} of ${tables.length} tables. Search by name to see the others.
    </p>`}
  `;
  return html`<details open=${open} onToggle=${(/** @type {{ target: HTMLDetailsElement }} */ { target }) => setOpen(target.open)}>
    <summary>${visible(database.name)}<small>${database.tables.length ? `~${bytes(database.bytes)}` : 'empty'}</small></summary>
    ${open && entries()}
  </details>`;
}

/** @param {{ databases: Database[], current: string[], counted?: number }} props `counted` is for the current table */
export function TableList({ databases, current, counted }) {
  const [search, setSearch] = useState('');
  /** @type {{ current: HTMLElement }} */
  const list = useRef(null);
  useEffect(() => {
    /** @type {HTMLElement | null} */
    const link = list.current.querySelector('[aria-current]');
    if (link) list.current.scrollTop = link.offsetTop - list.current.clientHeight / 2;
  }, []);
  const wanted = search.trim().toLowerCase();
  const found = databases
    .map((database) => ({
      database,
      tables: database.tables.filter((table) => `${database.name}.${labelOf(table)}`.toLowerCase().includes(wanted)),
    }))
    .filter(({ database, tables }) => tables.length > 0 || database.name.toLowerCase().includes(wanted));
  return html`<nav class="table-list panel" aria-label="Tables" ref=${list}>
    <input type="search" placeholder="Find table" aria-label="Find table" value=${search}
        onInput=${(/** @type {{ target: HTMLInputElement }} */ { target }) => setSearch(target.value)} />
    ${found.map(({ database, tables }, index) => html`<${DatabaseEntry} key=${database.name}
        ...${{ database, tables, current, counted }}
        expanded=${index < (wanted ? MAX_EXPANDED_MATCHES : 1) || database.name === current[0]} />`)}
    ${wanted && found.length === 0 && html`<p class="hint" role="status">No database or table has this name.</p>`}
    <p class="hint legend-of-counts">~ marks the engine's estimate, and ? a table without one.</p>
  </nav>`;
}
