// The messages that a consumer has given up. Several consumers may share a stream for them, and only headers tell whose
// each one is.

import { Card, Confirm, Empty, Field, FormDialog, Trouble, h, useLifetime, useState } from './ui.js';
import { deadLetterStream, describeStream, pathOf } from './catalog.js';
import { getMessage, header, readBackward, scan } from './stored.js';
import { plural, whole } from './format.js';
import { MessageItem } from './payload.js';
import { session } from './session.js';
import { usePolled } from './poll.js';

const PAGE = 25;
const SEARCHED = 500;
const COUNTED = 100;
const MAX_STREAMS = 8;
const MAX_AT_ONCE = 100_000;
const REACHES_OTHERS = 19021;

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

/** A page of a consumer's dead letters before a sequence; `former` if nothing has changed. `older` is where the search goes on. */
async function search(client, name, consumer, before, former) {
  const { state, created } = await client.api('STREAM.INFO.' + name);
  const version = `${name} ${created} ${state.messages} ${state.last_seq} ${before}`;
  if (former?.version === version) return former;
  const letters = [];
  let end = before || state.last_seq + 1;
  for (let seen = 0; seen < SEARCHED && letters.length < PAGE; seen += PAGE) {
    const part = await readBackward(client, name, '>', state.first_seq, end, PAGE);
    letters.push(...part.filter(letter => ownerOf(letter) === nameOf(consumer)));
    end = part.length < PAGE ? 0 : part.at(-1).seq;
    if (end <= state.first_seq) return { letters, version };
  }
  return { letters, version, older: end };
}

function matches(filter, subject) {
  const [wanted, tokens] = [filter.split('.'), subject.split('.')];
  return (wanted.at(-1) === '>' ? tokens.length >= wanted.length : tokens.length === wanted.length)
    && wanted.every((token, i) => token === '*' || token === '>' || token === tokens[i]);
}

const resend = (client, consumer, { seq, time }, shared) =>
  client.api(`CONSUMER.RESEND.${consumer.stream_name}.${consumer.name}`, { seq, time, shared: Boolean(shared) });

async function discard(client, from, { seq, time }) {
  if ((await getMessage(client, from, { seq }))?.time !== time) throw new Error(`Dead letter ${whole(seq)} is gone, or is another message now.`);
  await client.api('STREAM.MSG.DELETE.' + from, { seq, no_erase: true });
}

/** A function that sends a letter again, and the checkbox that appears once the server says that others would get it too. */
function useResending(client, consumer) {
  const [isOffered, setOffered] = useState(false);
  const send = (letter, { shared }) => resend(client, consumer, letter, shared).catch(error => {
    if (error.code === REACHES_OTHERS) setOffered(true);
    throw error;
  });
  return [send, isOffered && h('label', { class: 'check' }, h('input', { name: 'shared', type: 'checkbox' }), 'Store a copy although other consumers get it too')];
}

/** The dead letters that a consumer has now, oldest first and without their contents. */
async function count(client, name, consumer, signal) {
  const { state } = await client.api('STREAM.INFO.' + name);
  const found = [];
  for await (const letter of scan(client, name, '>', { first: state.first_seq, last: state.last_seq }, signal)) {
    if (ownerOf(letter) === nameOf(consumer) && found.push({ seq: letter.seq, time: letter.time, subject: letter.subject }) === MAX_AT_ONCE) break;
  }
  return found;
}

/** Sends or discards the dead letters that it has counted, oldest first. Cancel and the first error stop it. */
function Bulk({ client, consumer, sends, report, onClose }) {
  const name = deadLetterStream(consumer);
  const signal = useLifetime();
  const { data: counted, error } = usePolled(() => count(client, name, consumer, signal), [], Infinity);
  const [filter, setFilter] = useState('');
  const [done] = useState(() => new Set());
  const [, draw] = useState(0);
  const [sendAgain, sharing] = useResending(client, consumer);
  const chosen = counted?.filter(letter => !done.has(letter) && matches(filter.trim() || '>', letter.subject));
  const summary = () => `${plural(done.size, 'dead letter')} ${sends ? 'sent again' : 'discarded'}.`;
  const send = async fields => {
    if (!chosen?.length) throw new Error(chosen ? 'No dead letter matches.' : 'They are not counted yet.');
    try {
      for (const letter of chosen) {
        signal.throwIfAborted();
        await (sends ? sendAgain(letter, fields) : discard(client, name, letter));
        draw(done.add(letter).size);
      }
    } finally {
      report(summary());
    }
  };
  const title = sends ? `Send all dead letters of ${consumer.name} again?` : `Discard all dead letters of ${consumer.name}?`;
  const fate = sends ? `will go to ${consumer.name} alone, and then be deleted from ${name}` : 'will be gone for good';
  return h(FormDialog, { title, action: sends ? 'Send all again' : 'Discard all', danger: !sends, send, onClose },
    h(Trouble, { error }),
    h('p', { role: 'status' }, chosen ? `${plural(chosen.length, 'dead letter')} ${fate}.` : 'Counting…'),
    h('p', { class: 'hint' }, 'Those that arrive meanwhile stay, as do those of other consumers.'),
    h(Field, { label: 'Only those on' }, h('input', { placeholder: 'any subject', onInput: event => setFilter(event.target.value) })),
    sharing,
    done.size > 0 && h('p', { class: 'hint' }, `So far: ${summary()}`));
}

function SendAgain({ client, consumer, letter, report, onClose }) {
  const [sendAgain, sharing] = useResending(client, consumer);
  const send = fields => sendAgain(letter, fields).then(() => report(`Dead letter ${whole(letter.seq)} was sent again.`));
  return h(FormDialog, { title: `Send dead letter ${whole(letter.seq)} again?`, action: 'Send again', send, onClose },
    h('p', {}, `It goes to ${consumer.name} alone, and is then deleted from ${deadLetterStream(consumer)}.`), sharing);
}

export function DeadLetters({ client, stream, consumer, changed }) {
  const name = deadLetterStream(consumer);
  const [before, setBefore] = useState(0);
  const [{ action, letter }, setDialog] = useState({});
  const [done, setDone] = useState('');
  const { data, error, again } = usePolled(() => client && search(client, name, consumer, before, data), [client, name, before]);
  const report = text => {
    setDone(text);
    again();
    changed();
  };
  const dialog = { client, consumer, report, onClose: () => setDialog({}) };
  const side = [
    h('a', { href: '#/' + pathOf('streams', stream.account, name) }, name),
    before > 0 && h('button', { onClick: () => setBefore(0) }, 'Newest'),
    client && Boolean(data?.letters.length || data?.older) && [
      h('button', { onClick: () => setDialog({ action: 'send all' }) }, 'Send all again'),
      h('button', { class: 'danger', onClick: () => setDialog({ action: 'discard all' }) }, 'Discard all')],
  ];
  return h(Card, { title: 'Dead letters', side },
    h(Trouble, { error }),
    done && h('p', { class: 'hint', role: 'status' }, done),
    !client && h(Empty, { icon: 'plug' }, `A user of ${stream.account_name} can read them.`),
    client && data && (data.letters.length
      ? h('ul', { class: 'messages' }, data.letters.map(one => h(MessageItem, { key: `${one.seq} ${one.time}`, message: one, file: `${name}-${one.seq}` },
        h('button', { class: 'small', onClick: () => setDialog({ action: 'send', letter: one }) }, 'Send again'),
        h('button', { class: 'small danger', onClick: () => setDialog({ action: 'discard', letter: one }) }, 'Discard'))))
      : h(Empty, {}, data.older ? `None among these ${SEARCHED} messages of ${name}.` : 'There are none.')),
    client && data?.older && h('nav', { class: 'pages' }, h('button', { onClick: () => setBefore(data.older) }, 'Older')),
    client && action === 'send' && h(SendAgain, { ...dialog, letter }),
    client && action?.endsWith(' all') && h(Bulk, { ...dialog, sends: action === 'send all' }),
    client && action === 'discard' && h(Confirm, { title: `Discard dead letter ${whole(letter.seq)}?`, action: 'Discard', run: () => discard(client, name, letter), again, onClose: dialog.onClose },
      'It will be gone for good.'));
}
