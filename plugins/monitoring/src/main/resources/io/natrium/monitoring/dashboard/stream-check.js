// Finds the streams and consumers that need attention, as far as the logins can see.

import { consumerProblem, delayOf, lacksQuorum, problemTone, streamProblems } from './diagnosis.js';
import { describeStream, listStreams, listedThroughApi, pathOf, streamNames } from './catalog.js';
import { plural, whole } from './format.js';
import { live } from './server.js';
import { session } from './session.js';
import { sum } from './paging.js';

const SHOWN = 12;
const CHECKED_AT_A_TIME = 25;
const MAX_DEAD_LETTER_STREAMS = 32;
const CONSUMERS_SHOWN = 5;

// Severities, on the scale that the server has for consumers.
export const MINOR = 2;
const FAILING = 7;

export const worstFirst = (a, b) => b.severity - a.severity || (b.excess ?? 0) - (a.excess ?? 0);

function consumerNote(consumer, stream) {
  const delay = delayOf(consumer);
  const problem = consumerProblem(consumer, stream);
  return problem && {
    tone: problemTone(consumer), severity: delay?.severity ?? MINOR, excess: delay && delay.age / delay.max, title: `${stream.name === '$MQTT_msgs' ? 'An MQTT session' : `${stream.name} › ${consumer.name}`}: ${problem}`,
    text: `${stream.account_name} · ${whole(consumer.num_pending)} unprocessed · ${plural(consumer.num_ack_pending, 'outstanding ack')}`,
    href: '#/' + pathOf('streams', stream.account, stream.name, consumer.name),
  };
}

/** Without what follows from a missing server, which has a note of its own. */
function notesOf(stream) {
  if (lacksQuorum(stream)) return [];
  const note = { text: stream.account_name, href: '#/' + stream.key };
  const consumers = stream.consumers.map(one => consumerNote(one, stream)).filter(Boolean).sort(worstFirst).slice(0, CONSUMERS_SHOWN);
  const more = consumers.length === CONSUMERS_SHOWN ? stream.troubled_consumers - CONSUMERS_SHOWN : 0;
  return [
    ...streamProblems(stream, 'misses_server')
      .map(([tone, text]) => ({ ...note, tone, severity: tone === 'bad' ? FAILING : MINOR, title: `${stream.name} ${text}` })),
    ...consumers,
    ...(more > 0 ? [{ ...note, tone: 'warn', severity: 0, title: `${stream.name} has ${plural(more, 'more consumer')} with problems` }] : []),
  ];
}

async function deadLetterNote({ account, stream: name }) {
  const stream = await describeStream(account, name).catch(() => undefined);
  const href = '#/' + pathOf('streams', account, name);
  if (stream === null) return { tone: 'bad', severity: FAILING, title: `The dead-letter stream ${name} is missing`, text: account, href };
  return stream?.state?.messages > 0 && { tone: 'warn', severity: MINOR, title: `${name} holds ${plural(stream.state.messages, 'dead letter')}`, text: stream.account_name, href };
}

/** The API cannot pick the streams with problems, so a user's streams on other servers are checked a few at a time. */
class Round {
  /** Those that have answered, by name. */
  streams = new Map();
  total = 0;
  #next = 0;

  async advance(client) {
    const names = await streamNames(client);
    const troubled = [...this.streams.values()].filter(one => notesOf(one).length).slice(0, SHOWN).map(one => one.name);
    const turn = names.slice(this.#next, this.#next + CHECKED_AT_A_TIME);
    this.#next = this.#next + CHECKED_AT_A_TIME < names.length ? this.#next + CHECKED_AT_A_TIME : 0;
    await Promise.allSettled([...new Set([...turn, ...troubled])].map(name =>
      listedThroughApi(client, name).then(stream => this.streams.set(name, stream), () => this.streams.delete(name))));
    const existing = new Set(names);
    this.streams = new Map([...this.streams].filter(([name]) => existing.has(name)));
    this.total = names.length;
    return this;
  }
}

const rounds = new WeakMap();

function advance(client, failed) {
  if (!rounds.has(client)) rounds.set(client, new Round());
  return rounds.get(client).advance(client).catch(error => (failed.push(`${client.account}: ${error.message}`), new Round()));
}

/** What missing servers do to streams. */
function outageOf({ answers }) {
  const names = [...new Set(answers.flatMap(answer => answer.unavailable_names ?? []))];
  return { names, unavailable: Math.max(names.length, sum(answers, 'unavailable')), degraded: sum(answers, 'degraded') };
}

/** {notes, standbys, unjudged, outage, more, known, everywhere, failed, checked, total}; `more` streams have problems beyond the notes. */
export async function checkStreams() {
  const page = await listStreams({ sort: 'attention', causes: true }, {}, SHOWN);
  const failed = [...page.failed];
  const own = await Promise.all((live.inCluster && !page.everywhere ? session.users : []).map(client => advance(client, failed)));
  const checked = own.flatMap(round => [...round.streams.values()]);
  const streams = new Map([...checked, ...page.rows].map(one => [one.key, one]));
  const deadLetterStreams = new Map([
    ...page.answers.flatMap(answer => answer.dead_letter_streams ?? []),
    ...checked.flatMap(one => [...one.deadLetters].map(stream => ({ account: one.account, stream }))),
  ].map(one => [`${one.account} ${one.stream}`, one]));
  const deadLetters = await Promise.all([...deadLetterStreams.values()].slice(0, MAX_DEAD_LETTER_STREAMS).map(deadLetterNote));
  return {
    notes: [...deadLetters.filter(Boolean), ...[...streams.values()].flatMap(notesOf)],
    standbys: page.answers.flatMap(answer => answer.standbys ?? []),
    unjudged: checked.filter(one => !one.symptoms).length,
    outage: outageOf(page), more: page.total - page.rows.length, known: page.known, everywhere: page.everywhere, failed,
    checked: checked.length, total: own.reduce((total, round) => total + round.total, 0),
  };
}
