// Says in words what is wrong with a stream or a consumer. The server judges consumers, and its class Symptoms has
// the same conditions for streams.

import { bytes, duration, plural, rate, serverName, whole } from './format.js';

const IDLE_SECONDS = 30;
const SILENT_ORIGIN_SECONDS = 10;
const NEARLY_FULL = 0.9;
/** Less would be shown as 0.0/s. */
const MIN_GROWTH = 0.05;
const BILLION = 1e9;
const MAX_RANGES = 5;

const secondsBetween = (from, to) => (Date.parse(to) - Date.parse(from)) / 1000;

/** Ascending sequences as their first few ranges. */
function ranges(sequences) {
  const firsts = sequences.filter((each, at) => sequences[at - 1] !== each - 1);
  const lasts = sequences.filter((each, at) => sequences[at + 1] !== each + 1);
  const shown = firsts.slice(0, MAX_RANGES).map((first, at) => (first === lasts[at] ? first : `${first} to ${lasts[at]}`));
  return shown.join(', ') + (firsts.length > MAX_RANGES ? ' and more' : '');
}

/** What the server says that a consumer waits for. */
export const waitsFor = consumer => consumer.delivered?.waits_for ?? consumer.config?.metadata?.['natrium.waits_for'] ?? '';

/** The server's verdict. nats-server gives none. */
export const delayOf = consumer => consumer.delivered?.delay;

/** What the leader adds about a single consumer: {ack_subject, pulls, backlog}. */
export const activityOf = consumer => consumer.delivered?.activity;

export const span = nanos => duration(nanos / BILLION);
export const ageOf = delay => (delay.approximate ? 'up to ' : '') + span(delay.age);

/** Empty while the server has too few samples. */
export function trendOf({ growth, catch_up_in: left }) {
  if (left !== undefined) return `catches up in ${span(left)}`;
  if (growth === undefined) return '';
  return Math.abs(growth) >= MIN_GROWTH ? `lag ${growth > 0 ? 'grows' : 'shrinks'} by ${rate(Math.abs(growth))}` : 'lag is steady';
}

const idleSeconds = consumer => secondsBetween(consumer.delivered?.last_active ?? consumer.created, consumer.ts);

function overdue(consumer) {
  const { config = {}, num_ack_pending: unacknowledged } = consumer;
  const ackWait = (config.backoff?.length ? Math.max(...config.backoff) : config.ack_wait ?? 0) / BILLION;
  return unacknowledged > 0 && idleSeconds(consumer) > ackWait ? `${plural(unacknowledged, 'message')} unacknowledged past ack_wait (${duration(ackWait)})` : '';
}

/** A follower runs no consumer, so what it says that one waits for means nothing. */
const stall = (consumer, leads) =>
  overdue(consumer) || (leads && waitsFor(consumer) ? `waits for ${waitsFor(consumer)}` : `has delivered nothing for ${duration(idleSeconds(consumer))}`);

const redelivered = delay => `message #${whole(delay.seq)} is unacknowledged after ${whole(delay.deliveries)} deliveries`;

function lateness(consumer, delay, leads) {
  if (leads && waitsFor(consumer).startsWith('dead letter')) return `waits for ${waitsFor(consumer)}`;
  switch (delay.status) {
    case 'stalled': return stall(consumer, leads);
    case 'redelivering': return redelivered(delay);
    case 'unacknowledged': return `message #${whole(delay.seq)} is not acknowledged`;
    case 'catching_up': return trendOf(delay);
    default: return trendOf(delay) && `too slow, ${trendOf(delay)}`;
  }
}

function retention({ retention: risk, missed, removal_in: left }) {
  if (risk === 'losing') return `the stream's limits have removed ${plural(missed, 'message')} before delivery`;
  return risk && `the stream's limits will remove undelivered messages ${left >= BILLION ? `in ${span(left)}` : 'soon'}`;
}

function progress(consumer, leads) {
  const delay = delayOf(consumer);
  const spent = consumer.num_ack_pending ? 'messages reached max_deliver' : `${plural(consumer.num_redelivered, 'message')} reached max_deliver`;
  if (consumer.paused) return `paused for another ${span(consumer.pause_remaining)}`;
  if (delay?.late) return [lateness(consumer, delay, leads), `${ageOf(delay)} behind`].filter(Boolean).join(', ');
  if (delay) return delay.status === 'max_deliver' && spent;
  // Without a verdict only silence can be judged.
  if (consumer.num_pending + consumer.num_ack_pending > 0 && idleSeconds(consumer) > IDLE_SECONDS) return stall(consumer, leads);
  return consumer.num_redelivered > consumer.num_ack_pending && spent;
}

/** A follower's bound for a filtered consumer may be far too high. */
const isJudged = (consumer, leads) => leads || consumer.paused || (delayOf(consumer)
  && !(delayOf(consumer).approximate && (consumer.config.filter_subject || consumer.config.filter_subjects)));

/** Why a consumer needs attention; empty if it does not. `leads` says that its leader has described it. */
export function consumerProblem(consumer, { leads }) {
  if (!isJudged(consumer, leads)) return '';
  const order = consumer.delivered?.order_by;
  return [retention(delayOf(consumer) ?? {}), progress(consumer, leads), order?.in_force === false && `keeps no order: ${order.reason ?? ''}`].filter(Boolean).join('; ');
}

export const problemTone = consumer => (delayOf(consumer)?.retention === 'losing' ? 'bad' : 'warn');

/** The state of a consumer as [tone, text]. `deadLetters` describes those that it may have. */
export function consumerState(consumer, stream, deadLetters) {
  const problem = [consumerProblem(consumer, stream), deadLetters].filter(Boolean).join('; ');
  if (problem) return [problemTone(consumer), problem];
  if (!isJudged(consumer, stream.leads)) return ['', 'known to the leader'];
  if (overdue(consumer)) return ['', overdue(consumer)];
  if (!consumer.num_pending && !consumer.num_ack_pending) return ['good', 'up to date'];
  if (!consumer.delivered.consumer_seq) return ['', stall(consumer, stream.leads)];
  if (delayOf(consumer)?.deliveries > 1) return ['', redelivered(delayOf(consumer))];
  return delayOf(consumer) ? ['good', 'on time'] : ['', 'delay unknown'];
}

export const offlineIn = group => (group?.replicas ?? []).filter(one => one.offline).map(one => serverName(one.name));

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

/** What follows "the standby". */
export const standbyAge = ({ age, incomplete }) =>
  (incomplete ? `has ${plural(incomplete, 'incomplete stream')}, and has been behind for ${duration(age / 1e9)}` : `is ${duration(age / 1e9)} old`);

/** What is wrong with a stream itself, each as [tone, text]. */
export function streamProblems(stream, { withReplication = true } = {}) {
  const { state } = stream;
  return [
    stream.offline && ['bad', `is offline: ${stream.offline}`],
    withReplication && replication(stream),
    stream.standby?.stale && ['bad', `shows that the standby ${standbyAge(stream.standby)}: ${stream.standby.problem ?? 'check that natrium migrate follow runs'}`],
    ...(state ? [
      fullness(stream),
      state.lost && ['bad', `has lost ${plural(state.lost.msgs.length, 'message')}: ${ranges(state.lost.msgs)}`],
      state.archive?.error && ['bad', `has trouble with its archive: ${state.archive.error}`],
    ] : []),
    ...(stream.leads && !stream.config?.metadata?.['natrium.standby'] ? originsOf(stream).map(origin => cutOff(origin, stream)) : []),
  ].filter(Boolean);
}
