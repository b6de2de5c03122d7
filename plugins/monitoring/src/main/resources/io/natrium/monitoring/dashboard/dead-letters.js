// The messages that a consumer has given up. Several consumers may share a stream for them, and only headers tell whose
// each one is.

import { Card, Confirm, Empty, Field, FormDialog, Trouble, h, useLifetime, useState } from './ui.js';
import { deadLetterStream, describeStream, pathOf } from './catalog.js';
import { header, readBackward, scan } from './stored.js';
import { plural, whole } from './format.js';
import { MessageItem } from './payload.js';
import { session } from './session.js';
import { usePolled } from './poll.js';

const PAGE = 25;
const SEARCHED = 500;
const COUNTED = 100;
const MAX_STREAMS = 8;

const ownerOf = letter => `${header(letter, 'Nats-Stream')} ${header(letter, 'Natrium-Consumer')}`;
const nameOf = consumer => `${consumer.stream_name} ${consumer.name}`;

/** The size of a dead-letter stream and, if the login may read it, the owners of its newest messages. */
async function census(account, name, former) {
  const stream = await describeStream(account, name);
  const state = stream?.state;
  const client = session.of(account);
  const version = `${stream === null} ${state?.messages} ${state?.last_seq} ${Boolean(client)}`;
  if (former?.version === version) return former;
  const letters = client && state?.messages
    ? await readBackward(client, name, '>', state.first_seq, state.last_seq + 1, COUNTED).catch(() => []) : [];
  return { version, state, isMissing: stream === null, owners: letters.map(ownerOf) };
}

/** Gives a function that describes the dead letters of a consumer of the stream; empty if it has none. */
export function useDeadLetterNotes(stream) {
  const names = [...new Set((stream?.consumers ?? []).map(deadLetterStream).filter(Boolean))];
  const { data = new Map() } = usePolled(
    async () => new Map(await Promise.all(names.slice(0, MAX_STREAMS).map(async name => [name, await census(stream.account, name, data.get(name))]))),
    [names.join(' '), session.clients], names.length ? 4000 : Infinity);
  return consumer => {
    const name = deadLetterStream(consumer);
    if (!name || !consumer.delivered.consumer_seq) return '';
    const { state, owners, isMissing } = data.get(name) ?? {};
    if (isMissing) return `its dead-letter stream ${name} is missing`;
    if (!state) return `may have dead letters in ${name}`;
    const own = owners.filter(owner => owner === nameOf(consumer)).length;
    if (owners.length >= state.messages) return own ? `${plural(own, 'dead letter')} in ${name}` : '';
    return own ? `at least ${plural(own, 'dead letter')} in ${name}` : `${name} holds ${plural(state.messages, 'dead letter')} of this or other consumers`;
  };
}

/** A page of a consumer's dead letters before a sequence. `older` is where the search goes on. */
async function search(client, name, consumer, before) {
  const { state } = await client.api('STREAM.INFO.' + name);
  const letters = [];
  let end = before || state.last_seq + 1;
  for (let seen = 0; seen < SEARCHED && letters.length < PAGE; seen += PAGE) {
    const part = await readBackward(client, name, '>', state.first_seq, end, PAGE);
    letters.push(...part.filter(letter => ownerOf(letter) === nameOf(consumer)));
    end = part.length < PAGE ? 0 : part.at(-1).seq;
    if (end <= state.first_seq) return { letters };
  }
  return { letters, older: end };
}

/** The ID makes a second try harmless, and differs from the original's, which the stream would take for a duplicate. */
function sendAgain(client, from, letter, subject) {
  const headers = [
    ...letter.headers.filter(([name]) => !/^(Nats|Natrium)-/.test(name)),
    ['Nats-Msg-Id', `again.${from}.${letter.seq}.${letter.time}`],
    ['Nats-Expected-Stream', header(letter, 'Nats-Stream')],
    ['Natrium-Resent-For', header(letter, 'Natrium-Consumer')],
    ['Natrium-Original-Subject', header(letter, 'Natrium-Original-Subject') || letter.subject],
  ];
  return client.store(subject, letter.payload, headers);
}

function matches(filter, subject) {
  const [wanted, tokens] = [filter.split('.'), subject.split('.')];
  return (wanted.at(-1) === '>' ? tokens.length >= wanted.length : tokens.length === wanted.length)
    && wanted.every((token, i) => token === '*' || token === '>' || token === tokens[i]);
}

/** The subject, unless the consumer would never get the message, which is deleted afterwards. */
function deliverable(subject, stream, { name, config }) {
  const filters = config.filter_subjects ?? [config.filter_subject || '>'];
  if (!stream.config.subject_transform && !filters.some(filter => matches(filter, subject))) throw new Error(`The filter of ${name} does not match ${subject}.`);
  return subject;
}

const discard = (client, from, letter) => client.api('STREAM.MSG.DELETE.' + from, { seq: letter.seq, no_erase: true });

const Audience = ({ stream, consumer }) => h('p', { class: 'hint' },
  `A dead letter is published as a new message of ${stream.name}, so every consumer and subscriber of its subject gets it. `,
  stream.state?.consumer_count > 1 && `${stream.name} has ${plural(stream.state.consumer_count - 1, 'other consumer')}: to reach ${consumer.name} alone, enter a subject that only its filter matches.`);

/** Sends or discards all dead letters of a consumer, oldest first. Cancel and the first error stop it. */
function Bulk({ client, stream, consumer, sends, report, finished, onClose }) {
  const name = deadLetterStream(consumer);
  const signal = useLifetime();
  const [count, setCount] = useState(0);
  const summary = done => `${plural(done, 'dead letter')} ${sends ? 'sent again' : 'discarded'}.`;
  const send = async ({ filter, subject }) => {
    if (subject?.trim() && stream.config.max_msgs_per_subject > 0) throw new Error(`${stream.name} has max_msgs_per_subject, so messages on one subject would replace each other.`);
    // The end is fixed, or a message that fails again would go round for ever.
    const { state } = await client.api('STREAM.INFO.' + name);
    let done = count;
    try {
      for await (const letter of scan(client, name, filter.trim() || '>', { first: state.first_seq, last: state.last_seq }, signal)) {
        if (ownerOf(letter) !== nameOf(consumer)) continue;
        if (sends) await sendAgain(client, name, letter, deliverable(subject.trim() || letter.subject, stream, consumer));
        await discard(client, name, letter);
        setCount(++done);
      }
    } finally {
      report(summary(done));
      finished();
    }
  };
  const title = sends ? `Send all dead letters of ${consumer.name} again?` : `Discard all dead letters of ${consumer.name}?`;
  return h(FormDialog, { title, action: sends ? 'Send all again' : 'Discard all', danger: !sends, send, onClose },
    sends && h(Audience, { stream, consumer }),
    h('p', { class: 'hint' }, sends ? `Each is deleted from ${name} once it is stored.` : 'They will be gone for good.', ' Those of other consumers stay.'),
    h(Field, { label: 'Only those on' }, h('input', { name: 'filter', placeholder: 'any subject' })),
    sends && h(Field, { label: 'Publish on' }, h('input', { name: 'subject', placeholder: 'the subject of each' })),
    count > 0 && h('p', { class: 'hint' }, `So far: ${summary(count)}`));
}

export function DeadLetters({ client, stream, consumer, changed }) {
  const name = deadLetterStream(consumer);
  const [before, setBefore] = useState(0);
  const [{ action, letter }, setDialog] = useState({});
  const [done, setDone] = useState('');
  const { data, error, again } = usePolled(() => client && search(client, name, consumer, before), [client, name, before], Infinity);
  const remove = () => discard(client, name, letter);
  const finished = () => {
    again();
    changed();
  };
  const onClose = () => setDialog({});
  const send = async fields => {
    const subject = fields.subject.trim();
    const { seq, duplicate } = await sendAgain(client, name, letter, fields.remove ? deliverable(subject, stream, consumer) : subject);
    setDone(`Dead letter ${whole(letter.seq)} ${duplicate ? 'was already' : 'is now'} message ${whole(seq)} of ${stream.name}.`);
    if (fields.remove) await remove();
    finished();
  };
  const side = [
    h('a', { href: '#/' + pathOf('streams', stream.account, name) }, name),
    client && h('button', { onClick: () => (before ? setBefore(0) : again()) }, before ? 'Newest' : 'Refresh'),
    client && Boolean(data?.letters.length || data?.older) && [
      h('button', { onClick: () => setDialog({ action: 'send all' }) }, 'Send all again'),
      h('button', { class: 'danger', onClick: () => setDialog({ action: 'discard all' }) }, 'Discard all')],
  ];
  return h(Card, { title: 'Dead letters', side },
    h(Trouble, { error }),
    done && h('p', { class: 'hint', role: 'status' }, done),
    !client && h(Empty, { icon: 'plug' }, `A user of ${stream.account_name} can read them.`),
    client && data && (data.letters.length
      ? h('ul', { class: 'messages' }, data.letters.map(one => h(MessageItem, { key: one.seq, message: one, file: `${name}-${one.seq}` },
        h('button', { class: 'small', onClick: () => setDialog({ action: 'send', letter: one }) }, 'Send again'),
        h('button', { class: 'small danger', onClick: () => setDialog({ action: 'discard', letter: one }) }, 'Discard'))))
      : h(Empty, {}, data.older ? `None among these ${SEARCHED} messages of ${name}.` : 'There are none.')),
    client && data?.older && h('nav', { class: 'pages' }, h('button', { onClick: () => setBefore(data.older) }, 'Older')),
    client && action === 'send' && h(FormDialog, { title: `Send dead letter ${whole(letter.seq)} again?`, action: 'Send again', send, onClose },
      h(Audience, { stream, consumer }),
      h(Field, { label: 'Subject', hint: 'Change it if the stream transforms subjects.' }, h('input', { name: 'subject', required: true, defaultValue: letter.subject })),
      h('label', { class: 'check' }, h('input', { name: 'remove', type: 'checkbox', defaultChecked: true }), `Then delete it from ${name}`)),
    client && action?.endsWith(' all') && h(Bulk, { client, stream, consumer, sends: action === 'send all', report: setDone, finished, onClose }),
    client && action === 'discard' && h(Confirm, { title: `Discard dead letter ${whole(letter.seq)}?`, action: 'Discard', run: remove, again, onClose },
      'It will be gone for good.'));
}
