// Finds the messages of a stream by subject, sequence or time, and shows them newest first.

import { Card, Confirm, Empty, Field, Trouble, h, useState } from './ui.js';
import { MessageItem } from './payload.js';
import { readBackward, readForward, sequenceAt } from './stored.js';
import { usePolled } from './poll.js';
import { whole } from './format.js';

const PAGE = 25;

/** A query has a subject, and `from`, `time` or `before`; with none of them it finds the newest messages. */
async function find(client, name, { subject, from, time, before }) {
  const { state } = await client.api('STREAM.INFO.' + name);
  const filter = subject || '>';
  const start = time ? await sequenceAt(client, name, time, subject) : from;
  if (start) {
    const found = await readForward(client, name, filter, start, PAGE + 1);
    const messages = found.slice(0, PAGE).reverse();
    return { messages, older: start > state.first_seq && start, newer: found.length > PAGE && messages[0].seq + 1 };
  }
  const end = Math.min(before ?? Infinity, state.last_seq + 1);
  const found = await readBackward(client, name, filter, state.first_seq, end, PAGE + 1);
  return { messages: found.slice(0, PAGE), older: found.length > PAGE && found[PAGE - 1].seq, newer: end <= state.last_seq && end };
}

export function Peek({ client, name, config, state, changed }) {
  const [query, setQuery] = useState({ subject: '' });
  const [deleting, setDeleting] = useState(null);
  const isEmpty = state?.messages === 0;
  const { data, error, busy, again } = usePolled(() => find(client, name, query), [client, query, isEmpty], Infinity);
  const { subject } = query;
  const look = event => {
    event.preventDefault();
    const fields = Object.fromEntries(new FormData(event.target));
    const from = Number(fields.from);
    setQuery({ subject: fields.subject.trim(), from, time: !from && fields.time && new Date(fields.time) });
  };
  const removable = !config.deny_delete && !config.sealed;
  return h(Card, { title: 'Messages' },
    h('form', { class: 'finder', onSubmit: look },
      h(Field, { label: 'Subject' }, h('input', { name: 'subject', placeholder: 'with * and >' })),
      h(Field, { label: 'From sequence' }, h('input', { name: 'from', type: 'number', min: 1, max: Number.MAX_SAFE_INTEGER })),
      h(Field, { label: 'Or from time' }, h('input', { name: 'time', type: 'datetime-local', step: 1 })),
      h('button', {}, 'Find')),
    h(Trouble, { error }),
    /no permission to read/.test(error?.message ?? '') && h('p', { class: 'hint' }, 'Enter a subject that this user may read.'),
    data && (data.messages.length
      ? h('ul', { class: 'messages', 'aria-busy': Boolean(busy) }, data.messages.map(message => h(MessageItem, { key: message.seq, message, file: `${name}-${message.seq}` },
        removable && h('button', { class: 'small danger', 'aria-label': `Delete message ${message.seq}`, onClick: () => setDeleting(message) }, 'Delete'))))
      : h(Empty, { icon: 'messages' }, 'No message there.')),
    h('nav', { class: 'pages', 'aria-label': 'Messages' },
      h('button', { disabled: !data?.older, onClick: () => setQuery({ subject, before: data.older }) }, 'Older'),
      h('button', { disabled: !data?.newer, onClick: () => setQuery({ subject, from: data.newer }) }, 'Newer'),
      h('button', { onClick: () => setQuery({ subject }) }, 'Newest')),
    deleting && h(Confirm, {
      title: `Delete message ${whole(deleting.seq)}?`, action: 'Delete', onClose: () => setDeleting(null), again,
      run: () => client.api('STREAM.MSG.DELETE.' + name, { seq: deleting.seq }).then(changed),
    }, `The message on ${deleting.subject} will be gone for good, and its data is overwritten.`));
}
