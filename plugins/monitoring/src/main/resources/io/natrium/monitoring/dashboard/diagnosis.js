// Says in words what is wrong with a stream or a consumer. The server's class Symptoms has the same conditions.

import { bytes, duration, plural, serverName, whole } from './format.js';

const IDLE_SECONDS = 3;
const SILENT_ORIGIN_SECONDS = 10;
const NEARLY_FULL = 0.9;
const BILLION = 1e9;

const secondsBetween = (from, to) => (Date.parse(to) - Date.parse(from)) / 1000;

/** What the server says that a consumer waits for. */
export const waitsFor = consumer => consumer.delivered?.waits_for ?? consumer.config?.metadata?.['natrium.waits_for'] ?? '';

/** Why a consumer does not get on with its messages; empty if it does. Only its leader's description tells. */
export function consumerProblem(consumer) {
  const { config = {}, delivered = {}, num_pending: pending, num_ack_pending: unacknowledged, num_redelivered: redelivered } = consumer;
  const idle = secondsBetween(delivered.last_active ?? consumer.created, consumer.ts);
  const ackWait = (config.backoff?.length ? Math.max(...config.backoff) : config.ack_wait ?? 0) / BILLION;
  const awaited = waitsFor(consumer);
  const overdue = unacknowledged > 0 && idle > ackWait;
  const stalled = pending > 0 && idle > IDLE_SECONDS;
  if (consumer.paused) return `paused for another ${duration(consumer.pause_remaining / BILLION)}`;
  if (delivered.order_by?.in_force === false) return `keeps no order: ${delivered.order_by.reason ?? ''}`;
  if ((overdue || stalled) && awaited.startsWith('dead letter')) return `waits for ${awaited}`;
  if (overdue) return `${plural(unacknowledged, 'message')} unacknowledged past ack_wait (${duration(ackWait)})`;
  if (stalled && config.max_ack_pending > 0 && unacknowledged >= config.max_ack_pending) {
    return `${plural(unacknowledged, 'message')} must be acknowledged first (max_ack_pending)`;
  }
  if (stalled) return awaited ? `waits for ${awaited}` : `has delivered nothing for ${duration(idle)}`;
  if (redelivered > 0 && redelivered >= unacknowledged) {
    return unacknowledged ? `${plural(redelivered, 'message')} redelivered and not acknowledged` : `${plural(redelivered, 'message')} reached max_deliver`;
  }
  return '';
}

/** The state of a consumer as [tone, text]. `deadLetters` describes those that it may have. */
export function consumerState(consumer, stream, deadLetters) {
  const problem = [(stream.leads || consumer.paused) && consumerProblem(consumer), deadLetters].filter(Boolean).join('; ');
  if (problem) return ['warn', problem];
  if (!stream.leads) return ['', 'known to the leader'];
  if (consumer.num_pending) return ['good', 'delivering'];
  return consumer.num_ack_pending ? ['', 'awaits acks'] : ['good', 'up to date'];
}

const offlineIn = group => (group?.replicas ?? []).filter(one => one.offline).map(one => serverName(one.name));

/** Whether half of a stream's servers or more are offline. */
export function lacksQuorum({ cluster: group }) {
  const servers = (group?.replicas?.length ?? 0) + (group?.leader ? 1 : 0);
  return servers > 0 && 2 * offlineIn(group).length >= servers;
}

/** What is wrong with a Raft group of which this is a member's view; empty if nothing is. */
export function replicationTrouble(group) {
  if (!group) return '';
  if (!group.leader) return 'has no leader';
  return offlineIn(group).length ? `misses ${offlineIn(group).join(', ')}` : '';
}

function replication(stream) {
  const offline = offlineIn(stream.cluster).join(', ');
  if (lacksQuorum(stream)) return ['bad', `is unavailable without ${offline}`];
  if (stream.state && stream.cluster && !stream.cluster.leader) return ['bad', 'has no leader'];
  if (offline) return ['warn', `misses ${offline}`];
  const behind = stream.leads && (stream.cluster?.replicas ?? []).find(one => !one.current && one.lag > 0);
  return behind && ['warn', `has a replica on ${serverName(behind.name)} that is ${whole(behind.lag)} behind`];
}

function fullness({ config, state }) {
  if (config.discard !== 'new') return null;
  const { max_msgs: maxMessages, max_bytes: maxBytes } = config;
  const messages = `${whole(state.messages)} of ${plural(maxMessages, 'message')}`;
  const size = `${bytes(state.bytes)} of ${bytes(maxBytes)}`;
  if (maxMessages > 0 && state.messages >= maxMessages) return ['bad', `is full and rejects new messages: ${messages}`];
  if (maxBytes > 0 && state.bytes + Math.floor(state.bytes / Math.max(1, state.messages)) > maxBytes) return ['bad', `is full and rejects new messages: ${size}`];
  if (maxMessages > 0 && state.messages >= NEARLY_FULL * maxMessages) return ['warn', `is nearly full and will reject new messages: ${messages}`];
  return maxBytes > 0 && state.bytes >= NEARLY_FULL * maxBytes && ['warn', `is nearly full and will reject new messages: ${size}`];
}

export const originsOf = stream => (stream.mirror ? [stream.mirror] : stream.sources ?? []);

function cutOff(origin, stream) {
  const silence = origin.active < 0 ? secondsBetween(stream.created, stream.ts) : origin.active / BILLION;
  const why = origin.error?.description ?? (silence > SILENT_ORIGIN_SECONDS && `no sign of it for ${duration(silence)}`);
  return why && ['bad', `cannot copy from ${origin.name}: ${why}`];
}

/** What is wrong with a stream itself, each as [tone, text]. */
export function streamProblems(stream) {
  const { state } = stream;
  return [
    stream.offline && ['bad', `is offline: ${stream.offline}`],
    replication(stream),
    ...(state ? [
      fullness(stream),
      state.lost && ['bad', `has lost ${plural(state.lost.msgs.length, 'message')}`],
      state.archive?.error && ['bad', `has trouble with its archive: ${state.archive.error}`],
    ] : []),
    ...(stream.leads ? originsOf(stream).map(origin => cutOff(origin, stream)) : []),
  ].filter(Boolean);
}
