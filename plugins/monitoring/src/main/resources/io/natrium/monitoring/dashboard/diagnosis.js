// Puts the verdicts of the server on streams and consumers into words.

import { bytes, duration, plural, rate, serverName, whole } from './format.js';

const IDLE_SECONDS = 30;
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

const offlineIn = group => (group?.replicas ?? []).filter(one => one.offline).map(one => serverName(one.name));

const has = (stream, kind) => Boolean(stream.symptoms?.some(one => one.kind === kind));

export const lacksQuorum = stream => has(stream, 'unavailable');

/** What is wrong with a Raft group of which this is a member's view; empty if nothing is. */
export function replicationTrouble(group) {
  if (!group) return '';
  if (!group.leader) return 'has no leader';
  return offlineIn(group).length ? `misses ${offlineIn(group).join(', ')}` : '';
}

export const originsOf = stream => (stream.mirror ? [stream.mirror] : stream.sources ?? []);

/** What follows "the standby". */
export const standbyAge = ({ age, incomplete }) =>
  (incomplete ? `has ${plural(incomplete, 'incomplete stream')}, and has been behind for ${duration(age / 1e9)}` : `is ${duration(age / 1e9)} old`);

const usage = ({ config, state }, { name }) =>
  (name === 'max_msgs' ? `${whole(state.messages)} of ${plural(config.max_msgs, 'message')}` : `${bytes(state.bytes)} of ${bytes(config.max_bytes)}`);

const absent = stream => offlineIn(stream.cluster).join(', ') || 'a server';

function lagging({ cluster: group }) {
  const behind = group?.replicas?.find(one => !one.current && one.lag > 0);
  return behind ? `has a replica on ${serverName(behind.name)} that is ${whole(behind.lag)} behind` : 'has a replica that is behind';
}

/** The tone and the words for each kind of the server's class Symptoms. */
const SYMPTOMS = {
  unavailable: stream => ['bad', `is unavailable without ${absent(stream)}`],
  offline: (_, { reason }) => ['bad', `is offline: ${reason}`],
  leaderless: () => ['bad', 'has no leader'],
  standby_stale: ({ standby }) => ['bad', `shows that the standby ${standbyAge(standby)}: ${standby.problem ?? 'check that natrium migrate follow runs'}`],
  full: (stream, symptom) => ['bad', `is full and rejects new messages: ${usage(stream, symptom)}`],
  lost: ({ state: { lost } }) => ['bad', `has lost ${plural(lost.msgs.length, 'message')}: ${ranges(lost.msgs)}`],
  archive: ({ state }) => ['bad', `has trouble with its archive: ${state.archive.error}`],
  cut_off: (_, { name, reason }) => ['bad', `cannot copy from ${name}: ${reason}`],
  nearly_full: (stream, symptom) => ['warn', `is nearly full and will reject new messages: ${usage(stream, symptom)}`],
  replica_behind: stream => ['warn', lagging(stream)],
  misses_server: stream => ['warn', `misses ${absent(stream)}`],
};

/** Whether a stream without problems is known to be well. nats-server and earlier releases give no verdict. */
export const isStreamJudged = stream => Boolean(stream.state && stream.symptoms && (stream.leads || !originsOf(stream).length));

/** What is wrong with a stream itself, each as [tone, text], worst first. */
export const streamProblems = (stream, ...without) => (stream.symptoms ?? []).filter(({ kind }) => !without.includes(kind))
  .map(symptom => SYMPTOMS[symptom.kind]?.(stream, symptom) ?? ['warn', symptom.kind.replaceAll('_', ' ')]);
