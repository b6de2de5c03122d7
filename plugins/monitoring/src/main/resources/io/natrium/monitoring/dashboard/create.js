// The forms for a new stream, bucket and consumer.

import { Field, FormDialog, h, useState } from './ui.js';
import { parseDuration, parseSize } from './units.js';
import { forgetNames } from './catalog.js';
import { live } from './server.js';

const PATIENCE = 30_000;

const durationIn = (label, text) => (text.trim() ? parseDuration(label, text) : 0);

const Select = ({ label, name, options, onChange }) =>
  h(Field, { label }, h('select', { name, onChange }, Object.entries(options).map(([value, title]) => h('option', { key: value, value }, title))));

/** Three replicas survive the loss of a server. Two do not, so a smaller cluster gets one. */
function Placement() {
  const [replicas] = useState((live.varz.jetstream?.meta?.cluster_size ?? live.varz.remotes) >= 3 ? 3 : 1);
  return [
    h(Select, { label: 'Storage', name: 'storage', options: { file: 'File', memory: 'Memory' } }),
    live.inCluster && h(Field, { label: 'Replicas' }, h('input', { name: 'replicas', type: 'number', min: 1, max: 5, required: true, defaultValue: replicas })),
  ];
}

const Limits = ({ age }) => [
  h(Field, { label: 'Max bytes', hint: 'Such as 10GB' }, h('input', { name: 'size', placeholder: 'unlimited' })),
  h(Field, { label: age, hint: 'Such as 12h or 7d' }, h('input', { name: 'age', placeholder: 'unlimited' })),
];

/** The API confirms a creation too if the same configuration is there. A user who may not ask for the info cannot tell. */
async function requireNew(client, info, name) {
  if (await client.api(info).catch(() => null)) throw new Error(`${name} exists already.`);
}

async function addStream(client, fields, own) {
  await requireNew(client, 'STREAM.INFO.' + own.name, fields.name);
  await client.api('STREAM.CREATE.' + own.name, {
    description: fields.description, storage: fields.storage, num_replicas: Number(fields.replicas ?? 1), retention: 'limits', allow_direct: true,
    max_bytes: parseSize('Max bytes', fields.size.trim() || '-1'), max_msgs: -1, max_consumers: -1, max_msg_size: -1, max_msgs_per_subject: -1, ...own,
  }, PATIENCE);
  forgetNames(client);
}

function subjectsIn(text) {
  const subjects = text.split(/[\s,]+/).filter(Boolean);
  if (!subjects.length) throw new Error('Enter at least one subject.');
  return subjects;
}

export function CreateStream({ client, choice, onClose, again }) {
  const send = fields => addStream(client, fields, {
    name: fields.name, subjects: subjectsIn(fields.subjects), retention: fields.retention, discard: 'old',
    max_msgs: Number(fields.messages || -1), max_age: durationIn('Max age', fields.age),
  }).then(again);
  return h(FormDialog, { title: `Create a stream in ${client.account}`, action: 'Create', send, onClose },
    choice,
    h(Field, { label: 'Name' }, h('input', { name: 'name', required: true, autofocus: true, pattern: '[^\\s.*>\\/\\\\]+', placeholder: 'ORDERS' })),
    h(Field, { label: 'Subjects', hint: 'Separated by spaces or commas.' }, h('input', { name: 'subjects', required: true, placeholder: 'orders.>' })),
    h(Field, { label: 'Description' }, h('input', { name: 'description' })),
    h('div', { class: 'columns' },
      h(Select, { label: 'Retention', name: 'retention', options: { limits: 'Limits', interest: 'Interest', workqueue: 'Work queue' } }), h(Placement, {})),
    h('div', { class: 'columns' },
      h(Field, { label: 'Max messages' }, h('input', { name: 'messages', type: 'number', min: 1, placeholder: 'unlimited' })), h(Limits, { age: 'Max age' })));
}

/** The streams of buckets, as the official clients configure them. */
const BUCKETS = {
  keys: ({ name, history }) => ({ name: 'KV_' + name, subjects: [`$KV.${name}.>`], max_msgs_per_subject: Number(history), deny_delete: true }),
  objects: ({ name, versions }) => ({
    name: 'OBJ_' + name, subjects: [`$O.${name}.C.>`, `$O.${name}.M.>`], metadata: Number(versions) ? { 'natrium.versions': String(Number(versions)) } : undefined,
  }),
};

export function CreateBucket({ client, choice, onClose, again }) {
  const [type, setType] = useState('keys');
  const send = fields => addStream(client, fields, { ...BUCKETS[type](fields), discard: 'new', allow_rollup_hdrs: true, max_age: durationIn('TTL', fields.age) }).then(again);
  return h(FormDialog, { title: `Create a bucket in ${client.account}`, action: 'Create', send, onClose },
    choice,
    h(Field, { label: 'Name', hint: 'Letters, digits, - and _' }, h('input', { name: 'name', required: true, autofocus: true, pattern: '[\\w\\-]+', placeholder: 'settings' })),
    h(Field, { label: 'Description' }, h('input', { name: 'description' })),
    h('div', { class: 'columns' },
      h(Select, { label: 'Type', options: { keys: 'Key-value store', objects: 'Object store' }, onChange: event => setType(event.target.value) }), h(Placement, {})),
    h('div', { class: 'columns' },
      type === 'keys'
        ? h(Field, { key: type, label: 'History', hint: 'Revisions of each key' }, h('input', { name: 'history', type: 'number', min: 1, max: 64, required: true, defaultValue: 1 }))
        : h(Field, { key: type, label: 'Versions', hint: 'Former ones of each object' }, h('input', { name: 'versions', type: 'number', min: 0, placeholder: 'none' })),
      h(Limits, { age: 'TTL' })));
}

export function CreateConsumer({ client, stream, onClose, again }) {
  const send = async fields => {
    const name = fields.name.trim();
    const maxDelay = fields.delay.trim();
    await requireNew(client, `CONSUMER.INFO.${stream}.${name}`, name);
    await client.api(`CONSUMER.DURABLE.CREATE.${stream}.${name}`, {
      stream_name: stream,
      action: 'create', // or a consumer of that name would be updated
      config: {
        durable_name: name, ack_policy: 'explicit', deliver_policy: fields.from, filter_subject: fields.filter.trim() || undefined, replay_policy: 'instant',
        ack_wait: durationIn('Ack wait', fields.wait), metadata: maxDelay ? { 'natrium.max_delay': maxDelay } : undefined,
      },
    });
    again();
  };
  return h(FormDialog, { title: `Create a consumer of ${stream}`, action: 'Create', send, onClose },
    h('p', { class: 'hint' }, 'A durable one, from which clients pull messages and acknowledge each.'),
    h(Field, { label: 'Name' }, h('input', { name: 'name', required: true, autofocus: true, pattern: '[^\\s.*>\\/\\\\]+' })),
    h(Field, { label: 'Filter subject', hint: 'Empty for all.' }, h('input', { name: 'filter', placeholder: 'orders.de.*' })),
    h('div', { class: 'columns' },
      h(Select, { label: 'Deliver policy', name: 'from', options: { all: 'All', new: 'New', last: 'Last' } }),
      h(Field, { label: 'Ack wait' }, h('input', { name: 'wait', placeholder: '30s' }))),
    h(Field, { label: 'Late after', hint: 'The delay beyond which it is reported as late, such as 2h for an hourly job.' }, h('input', { name: 'delay', placeholder: '30s' })));
}
