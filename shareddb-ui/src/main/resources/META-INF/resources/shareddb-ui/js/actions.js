// What can be done to nodes: offered by buttons and the command palette.
import { may } from './api.js';
import { confirmAction } from './components/dialog.js';
import * as endpoints from './endpoints.js';
import { navigate } from './router.js';

export const switchover = (id) =>
  confirmAction({
    title: `Switch over to ${id}`,
    action: 'Switch over',
    preview: true,
    request: endpoints.switchover(id),
    text: `${id} becomes the leader and takes all writes. Clients stay connected.`,
  });
export const restartCluster = () =>
  confirmAction({
    title: 'Restart the engines',
    action: 'Restart',
    preview: true,
    request: endpoints.restartCluster(),
    text: 'The engines restart one at a time, with the leader last. This applies pending settings and an installed patch release.',
  });
export const drain = (id) =>
  confirmAction({
    title: `Drain ${id}`,
    action: 'Drain',
    preview: true,
    request: endpoints.drain(id),
    success: `${id} is drained`,
    text: 'The node gets no new clients and cannot become the leader, but keeps replicating. Drain a node before maintenance.',
  });
export const resume = (id) =>
  confirmAction({
    title: `Resume ${id}`,
    action: 'Resume',
    request: endpoints.resume(id),
    success: `${id} serves clients again`,
    text: 'The node accepts clients again and can become the leader.',
  });
export const reseed = (id) =>
  confirmAction({
    title: `Reseed ${id}`,
    action: 'Reseed',
    kind: 'danger',
    preview: true,
    typeToConfirm: id,
    request: endpoints.reseed(id),
    text: 'Replaces all data on this node with a copy from another node.',
  });
export const removeNode = (id) =>
  confirmAction({
    title: `Remove ${id}`,
    action: 'Remove',
    kind: 'danger',
    preview: true,
    typeToConfirm: id,
    request: endpoints.removeNode(id),
    success: `${id} was removed`,
    text: 'The node leaves the cluster. Its files are not deleted. To return, it must join as a new node.',
    onDone: () => navigate('nodes'),
  });
/** Why a node cannot do something now: { switchover, leave }, each a reason or null. */
export function nodeLimits(node, cluster) {
  const noScope = may('operate') ? null : 'Your account is not allowed to manage nodes';
  const noLeader = noScope ?? (cluster.leader ? null : 'The cluster has no leader, so nodes cannot be changed now');
  const leads = node.id === cluster.leader;
  return {
    any: noLeader,
    switchover: noLeader ?? (leads ? 'This node is the leader' : node.votes === false ? 'This node has no vote' : null),
    leave: noLeader ?? (leads ? 'This node is the leader. Switch over first' : null),
  };
}
