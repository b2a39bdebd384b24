// The cluster as a live picture: clients write to the leader, and its log flows to the followers.
import { html, useLayoutEffect, useRef, useState } from '../preact.js';
import { compact, number, plural } from '../format.js';
import { href } from '../router.js';
import { isLagging, lagText, NodeBadge, Seq } from './common.js';
import { Icon } from './icons.js';

/** A curve between two boxes: sideways where they stand side by side, otherwise straight down. */
function connection(from, to) {
  if (to.left > from.right) {
    const [x1, y1, x2, y2] = [from.right, (from.top + from.bottom) / 2, to.left, (to.top + to.bottom) / 2];
    const middle = (x1 + x2) / 2;
    return `M${x1} ${y1}C${middle} ${y1} ${middle} ${y2} ${x2} ${y2}`;
  }
  const x = from.left + 28;
  return `M${x} ${from.bottom}L${x} ${to.top}`;
}

function lineKind(node, leader) {
  if (!leader || node.inSync === false || ['UNREACHABLE', 'STOPPED', 'FAILED'].includes(node.state)) return 'broken';
  return isLagging(node) || node.state === 'RESEEDING' ? 'slow' : 'log';
}

export function Topology({ cluster, rates }) {
  const container = useRef();
  const [lines, setLines] = useState([]);
  const leader = cluster.nodes.find(({ id }) => id === cluster.leader);
  const followers = cluster.nodes.filter((node) => node !== leader);
  const layout = [cluster.leader, ...cluster.nodes.map((node) => node.id + lineKind(node, leader))].join();

  useLayoutEffect(() => {
    const draw = () => {
      const origin = container.current.getBoundingClientRect();
      const box = (name) => {
        const { left, right, top, bottom } = container.current.querySelector(`[data-box="${CSS.escape(name)}"]`).getBoundingClientRect();
        return { left: left - origin.left, right: right - origin.left, top: top - origin.top, bottom: bottom - origin.top };
      };
      setLines([
        { kind: leader ? 'writes' : 'broken', path: connection(box('clients'), box('leader')) },
        ...followers.map((node) => ({ kind: lineKind(node, leader), path: connection(box('leader'), box(node.id)) })),
      ]);
    };
    const observer = new ResizeObserver(draw);
    observer.observe(container.current);
    return () => observer.disconnect();
  }, [layout]);

  return html`<div class="topology ${rates.writes ? '' : 'idle'}" ref=${container}>
    <svg aria-hidden="true">
      ${lines.map(({ kind, path }, index) => html`
        <path key=${index} class="line ${kind}" d=${path} />
        <path key=${`flow${index}`} class="flow ${kind}" d=${path} />
      `)}
    </svg>
    <div class="clients" data-box="clients">
      <h2>Clients</h2>
      <p><b>${number(cluster.nodes.reduce((sum, node) => sum + (node.clients ?? 0), 0))}</b> connected</p>
      <p>
        ${cluster.leader ? html`<b>${compact(rates.writes)}</b> writes/s` : html`
          <b class="error">${number(cluster.waitingWrites)}</b> writes waiting
        `}
      </p>
      <p><b>${compact(rates.reads)}</b> reads/s</p>
    </div>
    <div class="leader" data-box="leader">
      ${leader ? html`<${NodeCard} node=${leader} cluster=${cluster} />` : html`<div class="no-leader">
        <${Icon} name="error" />
        <b>No leader</b>
        <span>
          ${cluster.quorum.alive >= cluster.quorum.needed ? 'Writes wait until a leader is elected.'
            : `Writes wait until ${cluster.quorum.needed} of ${cluster.quorum.voters} voters are reachable.`}
        </span>
      </div>`}
    </div>
    <ul>
      ${followers.map((node) => html`<li key=${node.id} data-box=${node.id}>
        <${NodeCard} node=${node} cluster=${cluster} />
      </li>`)}
    </ul>
  </div>`;
}

function NodeCard({ node, cluster }) {
  return html`<a class="node-card ${node.state.toLowerCase()}" href=${href(['nodes', node.id])}>
    <span class="name">
      <b>${node.id}</b>
      ${node.id === cluster.answeredBy && html`<small>this node</small>`}
      <${NodeBadge} node=${node} />
    </span>
    <span class="position">
      ${node.appliedSeq ? html`<small>Transaction</small> <${Seq} value=${node.appliedSeq} />` : node.reason}
    </span>
    <span class="numbers">
      <span class=${isLagging(node) ? 'warn' : ''}>${lagText(node)}</span>
      <span>${compact(node.readsPerSecond)} reads/s</span>
      <span>${plural(node.clients, 'client')}</span>
    </span>
  </a>`;
}
