// Finds the messages of a stream by subject, sequence, time or content.

import { Card, Confirm, Dialog, Empty, Field, Table, Trouble, h, useRemembered, useState } from './ui.js';
import { ReadTrouble, SearchResults } from './search.js';
import { MessageItem, preview } from './payload.js';
import { getMessage, readBackward, readForward, sequenceAt } from './stored.js';
import { usePolled } from './poll.js';
import { bytes, moment, whole } from './format.js';

const PAGE = 25;

const COLUMNS = [
  { title: 'Sequence', show: one => '#' + whole(one.seq) },
  { title: 'Subject', show: one => h('code', { class: 'clipped' }, one.subject) },
  { title: 'Payload', show: one => h('code', { class: 'clipped filling' }, preview(one.payload)) },
  { title: 'Size', numeric: true, wide: true, show: one => bytes(one.payload.length) },
  { title: 'Time', numeric: true, wide: true, show: one => moment(one.time) },
];

/** A query has a subject, and `from`, `time` or `before`; with none of them it finds the newest messages. */
async function find(client, name, { subject, from, time, before }) {
  const { state } = await client.api('STREAM.INFO.' + name);
  const filter = subject || '>';
  const start = time ? await sequenceAt(client, name, new Date(time), subject) : from;
  if (start) {
    const found = await readForward(client, name, filter, start, PAGE + 1);
    const messages = found.slice(0, PAGE).reverse();
    return { messages, older: start > state.first_seq && start, newer: found.length > PAGE && messages[0].seq + 1 };
  }
  const end = Math.min(before ?? Infinity, state.last_seq + 1);
  const found = await readBackward(client, name, filter, state.first_seq, end, PAGE + 1);
  return { messages: found.slice(0, PAGE), older: found.length > PAGE && found[PAGE - 1].seq, newer: end <= state.last_seq && end };
}

function Page({ client, stream, query, setQuery, version, list }) {
  const { data, error, busy } = usePolled(() => find(client, stream, query), [query, version], Infinity);
  const { subject } = query;
  return [
    h(ReadTrouble, { error }),
    data && (data.messages.length ? list(data.messages, busy) : h(Empty, { icon: 'messages' }, 'No message there.')),
    h('nav', { class: 'pages', 'aria-label': 'Messages' },
      h('button', { disabled: !data?.older, onClick: () => setQuery({ subject, before: data.older }) }, 'Older'),
      h('button', { disabled: !data?.newer, onClick: () => setQuery({ subject, from: data.newer }) }, 'Newer'),
      h('button', { onClick: () => setQuery({ subject }) }, 'Newest')),
  ];
}

/** Deletes a message, unless its sequence now belongs to another one. */
async function deleteMessage(client, stream, { seq, time }) {
  if ((await getMessage(client, stream, { seq }))?.time !== time) throw new Error(`Nothing was deleted: message ${whole(seq)} is gone, or is another one now.`);
  await client.api('STREAM.MSG.DELETE.' + stream, { seq });
}

export function Peek({ client, stream: { name, config, state, created }, changed }) {
  const [query, setQuery] = useRemembered('messages', { subject: '' });
  const [initial] = useState(query);
  const [opened, setOpened] = useState(null);
  const [deleting, setDeleting] = useState(null);
  const [error, setError] = useState(null);
  const removals = `${created} ${state?.last_seq - state?.messages}`;
  const look = event => {
    event.preventDefault();
    const { subject, from, time, text, header } = Object.fromEntries(new FormData(event.target));
    setError(from && time && new Error('Enter a sequence or a time, not both.'));
    if (!from || !time) setQuery({ subject: subject.trim(), from: Number(from), time, text, header: header.trim(), asked: Date.now() });
  };
  const field = (label, input) => h(Field, { label }, h('input', { ...input, defaultValue: initial[input.name] || '' }));
  const removable = !config.deny_delete && !config.sealed;
  const list = (messages, busy) => {
    const rows = messages.map(message => ({ ...message, key: message.seq }));
    return rows.length > 0 && h('div', { class: 'stored', 'aria-busy': Boolean(busy) }, h(Table, { rows, columns: COLUMNS, onOpen: setOpened }));
  };
  const remove = () => {
    setDeleting(opened);
    setOpened(null);
  };
  return h(Card, { title: 'Messages' },
    h('form', { class: 'finder', onSubmit: look },
      field('Subject', { name: 'subject', placeholder: 'with * and >' }),
      field('From sequence', { name: 'from', type: 'number', min: 1, max: Number.MAX_SAFE_INTEGER }),
      field('Or from time', { name: 'time', type: 'datetime-local', step: 1 }),
      field('Payload contains', { name: 'text' }),
      field('Header', { name: 'header', placeholder: 'Name: value' }),
      h('button', {}, 'Find')),
    h(Trouble, { error }),
    query.text || query.header
      ? h(SearchResults, { key: query.asked, client, stream: name, query, list, removals, last: state?.last_seq })
      : h(Page, { client, stream: name, query, setQuery, list, version: `${removals} ${state?.last_seq}` }),
    opened && h(Dialog, { title: `Message ${whole(opened.seq)}`, onClose: () => setOpened(null) },
      h('ul', { class: 'messages' }, h(MessageItem, { message: opened, file: `${name}-${opened.seq}` },
        removable && h('button', { class: 'small danger', onClick: remove }, 'Delete')))),
    deleting && h(Confirm, {
      title: `Delete message ${whole(deleting.seq)}?`, action: 'Delete', onClose: () => setDeleting(null), again: changed,
      run: () => deleteMessage(client, name, deleting),
    }, `The message on ${deleting.subject} will be gone for good, and its data is overwritten.`));
}
