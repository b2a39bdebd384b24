// The settings of the database engine on all nodes.
import { html, useStore } from '../../preact.js';
import { live, may, useApi } from '../../api.js';
import { Button, Loaded, Missing, Panel, Status } from '../../components/common.js';
import { confirmAction, notify } from '../../components/dialog.js';
import { Field, Input } from '../../components/form.js';
import * as requests from '../../requests/settings.js';
import { PagedTable } from './paged-table.js';

/**
 * @typedef {object} Setting
 * @property {string} name
 * @property {string} value the value in effect on the leader
 * @property {string | null} configured the cluster's value
 * @property {string} description
 * @property {string} effect
 * @property {boolean} restart
 * @property {Record<string, string>} nodeValues the values stored for single nodes
 * @property {Record<string, string>} nodes the values in effect that differ from the leader's
 * @property {string[]} pendingRestart
 * @property {Record<string, string>} refused
 */
/** @typedef {{ items: Setting[], missing: string[], warnings: string[] }} Listing */
/** @typedef {{ value: string, node: string }} Values `node` is empty for all nodes */
/** @typedef {{ values: Values, set: (changes: Partial<Values>) => void }} FormProps */
/** @typedef {import('../../components/form.js').InputEvent} InputEvent */

const COLUMNS = [['Setting'], ['Value'], ['', 'row-actions']];

/** @param {Setting} setting */
const isNotable = ({ configured, nodeValues, nodes, pendingRestart }) =>
  configured !== null || pendingRestart.length > 0 || Object.keys({ ...nodeValues, ...nodes }).length > 0;

/** @param {string} value */
const shown = (value) => value || '(empty)';

/** @param {{ setting: Setting }} props */
function State({ setting }) {
  const { value, configured, effect, nodeValues, nodes, pendingRestart, refused } = setting;
  /** @type {(level: string, text: string) => unknown} */
  const line = (level, text) => html`<small key=${text}><${Status} level=${level}>${text}</${Status}></small>`;
  return html`
    ${configured !== null && html`<small>Set for all nodes${configured === value ? '' : ` to ${shown(configured)}`}</small>`}
    ${Object.entries(nodeValues).map(([node, own]) => html`<small key=${node}>Set for ${node} to ${shown(own)}</small>`)}
    ${pendingRestart.length > 0 && line('warn', `Pending restart on ${pendingRestart.join(', ')}`)}
    ${Object.entries(nodes).filter(([node]) => !(node in nodeValues)).map(([node, other]) =>
      (effect === 'results' ? line('warn', `${node} uses ${shown(other)}`)
        : html`<small key=${node}>${node} uses ${shown(other)}</small>`))}
    ${Object.entries(refused).map(([node, reason]) => line('error', `${node} refuses it: ${reason}`))}
  `;
}

/** @param {FormProps & { nodes: string[] }} props */
const NodeField = ({ values, set, nodes }) => html`<${Field} label="Applies to" name="node">
  ${(/** @type {object} */ attributes) => html`<select ...${attributes} value=${values.node}
      onInput=${(/** @type {InputEvent} */ event) => set({ node: event.target.value })}>
    ${nodes.map((node) => html`<option key=${node} value=${node}>${node ? `Only ${node}` : 'All nodes'}</option>`)}
  </select>`}
</${Field}>`;

/**
 * Reports the outcome of a change.
 *
 * @param {Listing} result
 * @param {string} participle
 */
function report({ items: [{ name, pendingRestart, refused }], missing, warnings }, participle) {
  const sentences = [`${name} was ${participle}`];
  if (pendingRestart.length) sentences.push('It takes effect when the engines restart');
  if (Object.keys(refused).length) sentences.push(`Refused by ${Object.keys(refused).join(', ')}`);
  if (missing.length) sentences.push(`No answer from ${missing.join(', ')}`);
  notify([`${sentences.join('. ')}.`, ...warnings].join(' '));
}

/** @param {{ listing: Listing, nodes: string[], reload: () => void }} props */
function SettingsTable({ listing: { items, missing }, nodes, reload }) {
  /** @type {(participle: string) => (result: Listing) => void} */
  const onDone = (participle) => (result) => {
    report(result, participle);
    reload();
  };
  /** @param {Setting} setting */
  const change = ({ name, value, configured, description, effect, restart }) =>
    confirmAction({
      title: `Change ${name}`,
      action: 'Save',
      text: `${description} ${restart ? 'A change needs a restart of the engines.' : 'A change applies at once.'}`,
      values: { value: configured ?? value, node: '' },
      form: (/** @type {FormProps} */ { values, set }) => html`
        <${Input} label="Value" name=${name} class="mono" spellcheck=${false} value=${values.value}
            onInput=${(/** @type {InputEvent} */ event) => set({ value: event.target.value })} />
        ${effect === 'resources' && html`<${NodeField} values=${values} set=${set} nodes=${['', ...nodes]} />`}`,
      request: (/** @type {Values} */ values) => requests.changeEngineSetting(name, values.value, values.node),
      onDone: onDone('changed'),
    });
  /** @param {Setting} setting */
  const reset = ({ name, configured, nodeValues }) => {
    const targets = [...(configured === null ? [] : ['']), ...Object.keys(nodeValues)];
    confirmAction({
      title: `Reset ${name}`,
      action: 'Reset',
      text: "A node without a value of its own uses the cluster's, then the one in ENGINE_OPTIONS, then the default.",
      values: { value: '', node: targets[0] },
      form: (/** @type {FormProps} */ props) => targets.at(-1) && html`<${NodeField} ...${props} nodes=${targets} />`,
      request: (/** @type {Values} */ { node }) => requests.changeEngineSetting(name, null, node),
      onDone: onDone('reset'),
    });
  };
  /** @param {Setting} setting */
  const row = (setting) => html`<tr key=${setting.name}>
    <th scope="row"><span class="mono">${setting.name}</span><small class="wide">${setting.description}</small></th>
    <td><span class="mono">${shown(setting.value)}</span><${State} setting=${setting} /></td>
    <td class="row-actions">${may('admin') && html`
      ${(setting.configured !== null || Object.keys(setting.nodeValues).length > 0)
        && html`<${Button} label=${`Reset ${setting.name}`} onClick=${() => reset(setting)}>Reset</${Button}>`}
      <${Button} label=${`Change ${setting.name}`} onClick=${() => change(setting)}>Change</${Button}>`}
    </td>
  </tr>`;
  return html`<div class="engine-settings">
    <${Missing} what="The settings" nodes=${missing} />
    <${PagedTable} label="Engine settings" searchLabel="Find a setting" columns=${COLUMNS}
        items=${[...items.filter(isNotable), ...items.filter((setting) => !isNotable(setting))]}
        textOf=${(/** @type {Setting} */ setting) => `${setting.name} ${setting.description}`}>${row}</${PagedTable}>
  </div>`;
}

export function EngineSettings() {
  const api = useApi(requests.engineSettings());
  const { cluster } = useStore(live);
  /** @type {{ name: string, kind: string }[]} */
  const members = cluster?.nodes ?? [];
  const nodes = members.filter(({ kind }) => kind !== 'witness').map(({ name }) => name);
  return html`<${Panel} title="Engine settings" hint="For all nodes; changed settings come first" flush>
    <${Loaded} api=${api} rows=${8}>
      ${(/** @type {Listing} */ listing) => html`<${SettingsTable} listing=${listing} nodes=${nodes} reload=${api.reload} />`}
    </${Loaded}>
  </${Panel}>`;
}
