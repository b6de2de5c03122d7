// Finds the streams and consumers that need attention, as far as the logins can see.

import { consumerProblem, streamProblems } from './diagnosis.js';
import { describeStream, listStreams, listedThroughApi, pathOf, streamNames } from './catalog.js';
import { plural, whole } from './format.js';
import { live } from './server.js';
import { session } from './session.js';

const SHOWN = 12;
const CHECKED_AT_A_TIME = 25;
const MAX_DEAD_LETTER_STREAMS = 32;

function notesOf(stream) {
  const note = { text: stream.account_name, href: '#/' + stream.key };
  return [
    ...streamProblems(stream).map(([tone, text]) => ({ ...note, tone, title: `${stream.name} ${text}` })),
    ...stream.consumers.filter(consumerProblem).map(consumer => ({
      tone: 'warn', title: `${stream.name} › ${consumer.name}: ${consumerProblem(consumer)}`,
      text: `${stream.account_name} · lag ${whole(consumer.num_pending)}`, href: '#/' + pathOf('streams', stream.account, stream.name, consumer.name),
    })),
  ];
}

async function deadLetterNote({ account, stream: name }) {
  const stream = await describeStream(account, name).catch(() => undefined);
  const href = '#/' + pathOf('streams', account, name);
  if (stream === null) return { tone: 'bad', title: `The dead-letter stream ${name} is missing`, text: account, href };
  return stream?.state?.messages > 0 && { tone: 'warn', title: `${name} holds ${plural(stream.state.messages, 'dead letter')}`, text: stream.account_name, href };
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

/** {notes, more, known, everywhere, failed, checked, total}; `more` streams have problems beyond the notes. */
export async function checkStreams() {
  const page = await listStreams({ sort: 'attention' }, {}, SHOWN);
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
    more: page.total - page.rows.length, known: page.known, everywhere: page.everywhere, failed,
    checked: checked.length, total: own.reduce((total, round) => total + round.total, 0),
  };
}
