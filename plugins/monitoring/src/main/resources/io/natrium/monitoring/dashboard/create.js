// The forms for a new stream and a new consumer.

import { Field, FormDialog, h } from './ui.js';
import { forgetNames } from './catalog.js';
import { live } from './server.js';

const BILLION = 1e9;

const number = (text, factor = 1) => (text ? Math.round(Number(text) * factor) : -1);

export function CreateStream({ client, onClose, again }) {
  const send = async fields => {
    const name = fields.name.trim();
    await client.api('STREAM.CREATE.' + name, {
      name, subjects: fields.subjects.split(/[\s,]+/).filter(Boolean), storage: fields.storage, retention: fields.retention,
      description: fields.description, max_msgs: number(fields.messages), max_bytes: number(fields.size, 2 ** 20), max_age: Math.max(0, number(fields.age, 3600 * BILLION)),
      max_consumers: -1, max_msg_size: -1, max_msgs_per_subject: -1, discard: 'old', num_replicas: Number(fields.replicas ?? 1), allow_direct: true,
    });
    forgetNames(client);
    again();
  };
  return h(FormDialog, { title: `Create a stream in ${client.account}`, action: 'Create', send, onClose },
    h(Field, { label: 'Name' }, h('input', { name: 'name', required: true, autofocus: true, pattern: '[^\\s.*>\\/\\\\]+', placeholder: 'ORDERS' })),
    h(Field, { label: 'Subjects', hint: 'What is published there is kept. With blanks between several.' }, h('input', { name: 'subjects', required: true, placeholder: 'orders.>' })),
    h(Field, { label: 'Description' }, h('input', { name: 'description' })),
    live.varz?.cluster?.name && h(Field, { label: 'Replicas' }, h('input', { name: 'replicas', type: 'number', min: 1, max: 5, defaultValue: 1 })),
    h('div', { class: 'columns' },
      h(Field, { label: 'Kept in' }, h('select', { name: 'storage' }, h('option', { value: 'file' }, 'files'), h('option', { value: 'memory' }, 'memory'))),
      h(Field, { label: 'Kept until' }, h('select', { name: 'retention' },
        h('option', { value: 'limits' }, 'a limit is reached'), h('option', { value: 'interest' }, 'all consumers have it'), h('option', { value: 'workqueue' }, 'it is acknowledged')))),
    h('div', { class: 'columns' },
      h(Field, { label: 'Max messages' }, h('input', { name: 'messages', type: 'number', min: 1, placeholder: 'any' })),
      h(Field, { label: 'Max MB' }, h('input', { name: 'size', type: 'number', min: 1, placeholder: 'any' })),
      h(Field, { label: 'Hours' }, h('input', { name: 'age', type: 'number', min: 0, step: 'any', placeholder: 'for ever' }))));
}

export function CreateConsumer({ client, stream, onClose, again }) {
  const send = async fields => {
    const name = fields.name.trim();
    await client.api(`CONSUMER.DURABLE.CREATE.${stream}.${name}`, {
      stream_name: stream,
      config: { durable_name: name, ack_policy: 'explicit', deliver_policy: fields.from, filter_subject: fields.filter.trim() || undefined, replay_policy: 'instant' },
    });
    again();
  };
  return h(FormDialog, { title: `Create a consumer of ${stream}`, action: 'Create', send, onClose },
    h('p', { class: 'hint' }, 'A durable one, from which clients pull messages and acknowledge each.'),
    h(Field, { label: 'Name' }, h('input', { name: 'name', required: true, autofocus: true, pattern: '[^\\s.*>\\/\\\\]+' })),
    h(Field, { label: 'Subjects', hint: 'Empty for all.' }, h('input', { name: 'filter', placeholder: 'orders.de.*' })),
    h(Field, { label: 'Begins with' }, h('select', { name: 'from' },
      h('option', { value: 'all' }, 'the first message'), h('option', { value: 'new' }, 'the next new message'), h('option', { value: 'last' }, 'the last message'))));
}
