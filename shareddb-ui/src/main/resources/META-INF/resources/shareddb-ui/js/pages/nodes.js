// The nodes side by side, and one node in detail with everything that can be done to it.
import { html, useStore } from '../preact.js';
import * as actions from '../actions.js';
import { live, send, useApi } from '../api.js';
import { Chart } from '../components/chart.js';
import {
  Button, Facts, isLagging, lagText, Loaded, NodeBadge, Page, Panel, Seq, Skeleton, Table, TimeAgo,
} from '../components/common.js';
import { notifyFailure, OperationProgress } from '../components/dialog.js';
import * as endpoints from '../endpoints.js';
import { bytes, compact, duration, number } from '../format.js';
import { href } from '../router.js';
import { useMetrics } from './overview.js';

const engineName = ({ engine }) => (engine ? `${engine.product} ${engine.version.split('-')[0]}` : 'No engine');

/** The parts of a node's files: label, field of `disk`, and the class that colors it. */
const DISK_PARTS = [
  ['Data', 'dataBytes', 'data'],
  ['Raft log', 'logBytes', 'log'],
  ['History', 'historyBytes', 'history'],
  ['Backups', 'backupBytes', 'backups'],
  ['Other', 'otherBytes', 'other'],
];

const barWidth = (size, whole) => ({ width: `${((size ?? 0) / whole) * 100}%` });

function FreeSpace({ disk }) {
  if (!disk) return '–';
  return html`<span class="disk-usage" title=${`${bytes(disk.freeBytes)} of ${bytes(disk.totalBytes)} free`}>
    <span class="bar" aria-hidden="true">
      <i class="other" style=${barWidth(disk.totalBytes - disk.freeBytes, disk.totalBytes)} />
    </span>
    ${bytes(disk.freeBytes)} free
  </span>`;
}

function DiskUse({ nodes }) {
  const largest = Math.max(1, ...nodes.map(({ disk }) => disk?.usedBytes ?? 0));
  return html`<${Panel} title="Disk use" hint="Measured about once a minute" flush>
    <${Table} label="Disk use by node"
        columns=${[
          ['Node'],
          ['Parts', 'wide'],
          ...DISK_PARTS.map(([label, , color]) => [label, `number wide disk-part ${color}`]),
          ['Total', 'number'],
          ['Free', 'number'],
          ['Measured', 'wide'],
        ]}>
      ${nodes.map(({ id, disk }) => html`<tr key=${id}>
        <th scope="row">
          ${id}
          ${DISK_PARTS.map(([label, field]) => html`<small key=${field} class="narrow">${label}: ${bytes(disk?.[field])}</small>`)}
        </th>
        <td class="wide">
          ${disk?.measuredAt && html`<span class="disk-usage parts" aria-hidden="true"><span class="bar">
            ${DISK_PARTS.map(([, field, color]) => html`<i key=${field} class=${color}
              style=${barWidth(disk[field], largest)} />`)}
          </span></span>`}
        </td>
        ${DISK_PARTS.map(([, field]) => html`<td key=${field} class="number wide">${bytes(disk?.[field])}</td>`)}
        <td class="number"><strong>${bytes(disk?.usedBytes)}</strong></td>
        <td class="number">${bytes(disk?.freeBytes)}</td>
        <td class="wide">${disk?.measuredAt ? html`<${TimeAgo} at=${disk.measuredAt} />` : '–'}</td>
      </tr>`)}
    </${Table}>
  </${Panel}>`;
}

const drainButton = (node, { any }) => (node.state === 'DRAINING' ? html`<${Button} icon="play" disabledReason=${any}
    onClick=${() => actions.resume(node.id)}>
  Resume
</${Button}>` : html`<${Button} icon="pause" disabledReason=${any} onClick=${() => actions.drain(node.id)}>Drain</${Button}>`);

const runningOperation = (operation) => html`<div class="panel">
  <${OperationProgress} operation=${operation}
    onCancel=${() => send(endpoints.cancelOperation(operation.id)).catch(notifyFailure)} />
</div>`;

function NodeList({ cluster }) {
  const { quorum } = cluster;
  const { operations } = useStore(live);
  const restart = operations.find(({ kind, state }) => kind === 'restart' && state === 'running');
  const noRestart = restart ? 'A restart is running' : actions.nodeLimits(cluster.nodes[0], cluster).any;
  return html`<${Page} title="Nodes"
      lead=${`${quorum.alive} of ${quorum.voters} voters are up. A write commits when ${quorum.needed} of them have stored it.`}
      request=${endpoints.cluster()}
      actions=${html`<${Button} icon="reload" disabledReason=${noRestart} onClick=${actions.restartCluster}>
        Restart engines
      </${Button}>`}>
    ${restart && runningOperation(restart)}
    <div class="panel flush">
      <${Table} label="Nodes"
          columns=${[
            ['Node'],
            ['State'],
            ['Replication'],
            ['Disk', 'wide'],
            ['Clients', 'number wide'],
            ['Reads/s', 'number wide'],
            ['Version', 'wide'],
            ['', 'wide'],
          ]}>
        ${cluster.nodes.map((node) => {
          const limits = actions.nodeLimits(node, cluster);
          return html`<tr key=${node.id}>
            <th scope="row"><a href=${href(['nodes', node.id])}>${node.id}</a><small class="mono">${node.address}</small></th>
            <td><${NodeBadge} node=${node} />${node.reason && html`<small>${node.reason}</small>`}</td>
            <td class=${isLagging(node) ? 'warn' : ''}>
              ${lagText(node)}
              <small>at <${Seq} value=${node.appliedSeq} /></small>
            </td>
            <td class="wide"><${FreeSpace} disk=${node.disk} /></td>
            <td class="number wide">${number(node.clients)}</td>
            <td class="number wide">${compact(node.readsPerSecond)}</td>
            <td class="wide">${engineName(node)}<small>Shared DB ${node.version ?? '–'}</small></td>
            <td class="row-actions wide">
              <${Button} icon="leader" disabledReason=${limits.switchover} onClick=${() => actions.switchover(node.id)}>
                Make leader
              </${Button}>
              ${drainButton(node, limits)}
            </td>
          </tr>`;
        })}
      </${Table}>
    </div>
    <${DiskUse} nodes=${cluster.nodes} />
  </${Page}>`;
}

function NodeDetail({ id, cluster }) {
  const { operations } = useStore(live);
  const api = useApi(endpoints.node(id));
  const metrics = useMetrics('1h');
  const back = [href('nodes'), 'Nodes'];
  const node = cluster.nodes.find((one) => one.id === id);
  if (!node) return html`<${Page} title=${id} back=${back}><${Loaded} api=${api}>${() => null}</${Loaded}></${Page}>`;
  const isLeader = node.role === 'leader';
  const limits = actions.nodeLimits(node, cluster);
  const running = operations.find((operation) => operation.node === id && operation.state === 'running');
  return html`<${Page} title=${id} back=${back} request=${endpoints.node(id)}
      lead=${html`<${NodeBadge} node=${node} /> ${lagText(node)}${node.reason && `. ${node.reason}`}`}
      actions=${html`
        <${Button} icon="leader" disabledReason=${limits.switchover} onClick=${() => actions.switchover(id)}>
          Make leader
        </${Button}>
        ${drainButton(node, limits)}
        <${Button} icon="download" disabledReason=${limits.leave} onClick=${() => actions.reseed(id)}>Reseed</${Button}>
        <${Button} icon="trash" disabledReason=${limits.leave} onClick=${() => actions.removeNode(id)}>Remove</${Button}>
      `}>
    ${running && runningOperation(running)}
    <div class="columns">
      <${Panel} title="Status">
        <${Facts} items=${[
          ['Applied transaction', html`<${Seq} value=${node.appliedSeq} />`],
          ['Received transaction', html`<${Seq} value=${node.receivedSeq} />`],
          ['Clients', html`<a href=${href('sessions', { node: id })}>${number(node.clients)}</a>`],
          ['Reads', `${number(node.readsPerSecond)} per second`],
          ['Voter', node.votes ? 'yes' : 'not yet'],
          ['Round trip', duration(node.roundTripMillis)],
        ]} />
      </${Panel}>
      <${Panel} title="Machine">
        <${Facts} items=${[
          ['Engine', `${engineName(node)}`],
          ['Client address', html`<span class="mono">${node.clientAddress}</span>`],
          ['Started', html`<${TimeAgo} at=${node.startedAt} />`],
          ['Disk', html`<${FreeSpace} disk=${node.disk} />`],
        ]} />
      </${Panel}>
    </div>
    <${DiskUse} nodes=${[node]} />
    ${!isLeader && html`<${Panel} title="Replication lag">
      <${Loaded} api=${metrics}>
        ${({ times, series, markers }) => html`<${Chart} title="" unit="transactions" times=${times} markers=${markers}
            format=${(value) => compact(Math.round(value))}
            lines=${[{ name: id, values: series[id] ?? [], color: 'accent', area: true }]} />`}
      </${Loaded}>
    </${Panel}>`}
  </${Page}>`;
}

export default function Nodes({ path: [id] }) {
  const { cluster } = useStore(live);
  if (!cluster) return html`<${Page} title="Nodes"><${Skeleton} /></${Page}>`;
  return id ? html`<${NodeDetail} key=${id} id=${id} cluster=${cluster} />` : html`<${NodeList} cluster=${cluster} />`;
}
