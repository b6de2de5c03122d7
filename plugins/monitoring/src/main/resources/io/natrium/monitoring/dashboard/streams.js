// What JetStream keeps: streams, their consumers and why one stands still, and the messages within.

import { Card, Empty, Field, FormDialog, Icon, Meter, Pill, Table, Trouble, h, useState } from './ui.js';
import { ago, bytes, count, duration, moment, plural, rate, whole } from './format.js';
import { Peek } from './peek.js';
import { Replicas } from './replicas.js';
import { Sparkline } from './charts.js';
import { live, useDocument, useRates } from './server.js';
import { session, useSession } from './session.js';

const DOCUMENT = 'jsz?consumers=true&config=true&max_consumers=1024';
const IDLE_SECONDS = 3;
const BILLION = 1e9;

/** All streams of the document with their accounts and consumers. */
export const streamsOf = jsz => (jsz?.account_details ?? []).flatMap(account =>
  (account.stream_detail ?? []).map(stream => ({
    account: account.id, label: account.name, stream, consumers: stream.consumer_detail ?? [],
    path: `streams/${encodeURIComponent(account.id)}/${encodeURIComponent(stream.name)}`,
  })));

/** Why a consumer does not go on although messages wait for it; empty if it does. */
export function standstill({ config = {}, num_pending: pending, num_ack_pending: unacknowledged, ...consumer }) {
  if (consumer.paused) return `paused for another ${duration(consumer.pause_remaining / BILLION)}`;
  if (!pending) return '';
  if (consumer.cluster?.leader && consumer.cluster.leader !== live.varz?.server_name) return ''; // the leader alone knows
  if (config.max_ack_pending > 0 && unacknowledged >= config.max_ack_pending) {
    return `${plural(unacknowledged, 'message')} must be acknowledged first (max_ack_pending)`;
  }
  const idle = (Date.parse(consumer.ts) - Date.parse(consumer.delivered?.last_active ?? consumer.created)) / 1000 > IDLE_SECONDS;
  const awaited = consumer.waits_for ?? config.metadata?.['natrium.waits_for'];
  return idle && awaited && awaited !== 'new messages' ? `waits for ${awaited}` : '';
}

const limit = value => (value > 0 ? value : 0);

export function Streams({ path: [account, name], search, go }) {
  const document = useDocument(DOCUMENT, 3000);
  const all = streamsOf(document.data);
  const chosen = name && all.find(one => one.account === account && one.stream.name === name);
  if (chosen) return h(StreamView, { ...chosen, key: account + ' ' + name, again: document.again, go });
  return h(StreamList, { all, document, search, go, gone: name && document.data ? name : '' });
}

function StreamList({ all, document: { data, error, again }, search, go, gone }) {
  const { client } = useSession();
  const [creating, setCreating] = useState(false);
  const rates = useRates();
  const now = Date.parse(data?.now);
  const rows = all.map(({ label, path, stream, consumers }) => ({
    key: path,
    account: label,
    name: stream.name,
    stream,
    messages: stream.state.messages,
    bytes: stream.state.bytes,
    rate: rates.of(path, stream.state.last_seq, now),
    consumers: stream.state.consumer_count,
    listed: consumers.length,
    lag: Math.max(0, ...consumers.map(consumer => consumer.num_pending)),
    still: consumers.filter(standstill).length,
  })).filter(one => (one.name + ' ' + one.account + ' ' + (one.stream.config.subjects ?? []).join(' ')).toLowerCase().includes(search));
  const columns = [
    { name: 'name', title: 'Stream', show: one => h('span', {}, h('b', {}, one.name), h('small', {}, (one.stream.config.subjects ?? []).join(', '))) },
    { name: 'account', title: 'Account', wide: true },
    { name: 'messages', title: 'Messages', numeric: true, show: one => whole(one.messages) },
    { name: 'bytes', title: 'Size', numeric: true, show: one => bytes(one.bytes) },
    { name: 'rate', title: 'New', numeric: true, show: one => h('span', { class: 'trend' }, h(Sparkline, { values: rates.trend(one.key), width: 90, height: 26 }), rate(one.rate)) },
    { name: 'consumers', title: 'Consumers', numeric: true, wide: true, show: one => whole(one.consumers) },
    { name: 'lag', title: 'Largest lag', numeric: true, wide: true, show: one => count(one.lag) },
    { name: 'still', title: '', show: one => (one.still ? h(Pill, { tone: 'warn' }, `${one.still} stand${one.still === 1 ? 's' : ''} still`) : one.listed ? h(Pill, { tone: 'good' }, 'moving') : '') },
  ];
  const create = () => (client ? setCreating(true) : session.begin());
  const side = data && !data.disabled && h('button', { class: 'primary', onClick: create }, h(Icon, { name: 'plus' }), client ? 'Create' : 'Connect to create');
  return h(Card, { title: data ? plural(all.length, 'stream') : 'Streams', side },
    h(Trouble, { error }),
    gone && h('p', { class: 'trouble' }, `There is no stream ${gone} any more.`),
    data?.disabled
      ? h(Empty, { icon: 'streams' }, 'This server runs without JetStream. Start it with -js, or with a block jetstream in its configuration.')
      : data && h(Table, { columns, rows, sort: ['rate', true], onOpen: one => go(one.key), empty: search ? 'No stream has that.' : 'Nothing is kept yet.' }),
    creating && h(CreateStream, { onClose: () => setCreating(false), again }));
}

/** The chosen account's own client, or a button that gets one. */
function Actions({ account, label, children }) {
  const { client } = useSession();
  if (client?.accountId === account) return children;
  return h('button', { onClick: () => (client ? session.ask(true) : session.begin()) }, h(Icon, { name: 'plug' }),
    client ? `Connect as a user of ${label}` : 'Connect to look inside');
}

function StreamView({ account, label, stream, consumers, again, go }) {
  const { client } = useSession();
  const [dialog, setDialog] = useState('');
  const { config, state } = stream;
  const own = client?.accountId === account;
  const close = () => setDialog('');
  const origins = stream.mirror ? [stream.mirror] : stream.sources ?? [];
  const facts = {
    Subjects: (config.subjects ?? []).map(subject => h('code', { key: subject }, subject)),
    Messages: whole(state.messages),
    Size: bytes(state.bytes),
    Sequences: `${whole(state.first_seq)} to ${whole(state.last_seq)}`,
    'Last message': state.messages ? ago(state.last_ts) : 'none',
    'Different subjects': whole(state.num_subjects ?? 0),
    Kept: { limits: 'until a limit is reached', interest: 'while consumers need them', workqueue: 'until acknowledged' }[config.retention],
    In: config.storage === 'memory' ? 'memory' : 'files',
    Created: moment(stream.created),
    ...(config.num_replicas > 1 && { Replicas: h(Replicas, { group: stream.cluster }) }),
    ...(origins.length && { Copies: origins.map(one => `${one.name}: ${one.error?.description ?? whole(one.lag) + ' behind'}`).join(', ') }),
  };
  const limits = [
    ['Messages', state.messages, limit(config.max_msgs), whole], ['Size', state.bytes, limit(config.max_bytes), bytes],
    ['Age', state.messages ? (Date.now() - Date.parse(state.first_ts)) / 1000 : 0, limit(config.max_age) / BILLION, duration],
  ].filter(([, , most]) => most);
  return h('div', { class: 'grid' },
    h(Card, {
      title: h('span', {}, h('a', { class: 'back', href: '#/streams', 'aria-label': 'All streams' }, h(Icon, { name: 'back' })), stream.name, h('small', {}, label)),
      side: h(Actions, { account, label },
        h('button', { onClick: () => setDialog('purge') }, 'Purge'), h('button', { class: 'danger', onClick: () => setDialog('delete') }, 'Delete')),
    },
    config.description && h('p', { class: 'hint' }, config.description),
    h('dl', { class: 'facts' }, Object.entries(facts).map(([name, value]) => h('div', { key: name }, h('dt', {}, name), h('dd', {}, value)))),
    limits.length > 0 && h('ul', { class: 'limits' }, limits.map(([name, value, most, show]) =>
      h('li', { key: name }, h('span', {}, name), h(Meter, { value, of: most, tone: '' }), h('small', {}, `${show(value)} of ${show(most)}`))))),
    h(Consumers, { consumers, total: state.consumer_count, last: state.last_seq, own, create: () => setDialog('consumer'), remove: consumer => setDialog(consumer) }),
    own && h(Peek, { client, stream, key: stream.name }),
    dialog === 'purge' && h(Question, {
      title: `Purge ${stream.name}?`, action: 'Purge', text: `${plural(state.messages, 'message')} will be gone for good. The stream and its consumers stay.`,
      run: () => client.api('STREAM.PURGE.' + stream.name), onClose: close, again,
    }),
    dialog === 'delete' && h(Question, {
      title: `Delete ${stream.name}?`, action: 'Delete', text: `The stream, ${plural(state.messages, 'message')} and ${plural(state.consumer_count, 'consumer')} will be gone for good.`,
      run: async () => {
        await client.api('STREAM.DELETE.' + stream.name);
        go('streams');
      }, onClose: close, again,
    }),
    dialog === 'consumer' && h(CreateConsumer, { client, stream: stream.name, onClose: close, again }),
    dialog?.num_pending != null && h(Question, {
      title: `Delete ${dialog.name}?`, action: 'Delete', text: 'The consumer and its place in the stream will be gone for good. The messages stay.',
      run: () => client.api(`CONSUMER.DELETE.${stream.name}.${dialog.name}`), onClose: close, again,
    }));
}

const Question = ({ title, text, action, run, onClose, again }) =>
  h(FormDialog, { title, action, danger: true, onClose, send: () => run().then(again) }, h('p', {}, text));

function Consumers({ consumers, total, last, own, create, remove }) {
  const rates = useRates();
  const rows = consumers.map(consumer => ({
    ...consumer,
    key: consumer.name,
    rate: rates.of(consumer.name, consumer.delivered.consumer_seq, Date.parse(consumer.ts)),
    why: standstill(consumer),
  }));
  const columns = [
    { name: 'name', title: 'Consumer', show: one => h('span', {}, h('b', {}, one.name), h('small', {}, filters(one.config))) },
    { name: 'num_pending', title: 'Lag', numeric: true, show: one => h('span', { class: 'lag' }, whole(one.num_pending), h(Meter, { value: one.num_pending, of: Math.max(1, last), tone: one.why ? 'warn' : '' })) },
    { name: 'rate', title: 'Delivered', numeric: true, show: one => rate(one.rate) },
    { name: 'num_ack_pending', title: 'Unacknowledged', numeric: true, wide: true, show: one => whole(one.num_ack_pending) },
    { name: 'num_redelivered', title: 'Redelivered', numeric: true, wide: true, show: one => whole(one.num_redelivered) },
    { name: 'why', title: 'State', show: one => (one.why ? h('span', { class: 'why' }, h(Icon, { name: 'alert' }), one.why) : h(Pill, { tone: 'good' }, one.num_pending ? 'moving' : 'up to date')) },
    own && { name: 'remove', title: '', show: one => h('button', { class: 'ghost', 'aria-label': `Delete ${one.name}`, onClick: () => remove(one) }, h(Icon, { name: 'close' })) },
  ].filter(Boolean);
  return h(Card, { title: plural(total, 'consumer'), side: own && h('button', { onClick: create }, h(Icon, { name: 'plus' }), 'Create') },
    h(Table, { columns, rows, sort: ['num_pending', true], empty: total ? 'These are too many for this page. nats consumer report lists them.' : 'Nobody reads this stream with a consumer.' }));
}

const filters = (config = {}) => [config.deliver_subject ? 'push' : 'pull', config.filter_subject ?? (config.filter_subjects ?? []).join(', ')].filter(Boolean).join(' · ');

const number = (text, factor = 1) => (text ? Math.round(Number(text) * factor) : -1);

function CreateStream({ onClose, again }) {
  const { client } = useSession();
  const send = async fields => {
    const name = fields.name.trim();
    await client.api('STREAM.CREATE.' + name, {
      name, subjects: fields.subjects.split(/[\s,]+/).filter(Boolean), storage: fields.storage, retention: fields.retention,
      description: fields.description, max_msgs: number(fields.messages), max_bytes: number(fields.size, 2 ** 20), max_age: Math.max(0, number(fields.age, 3600 * BILLION)),
      max_consumers: -1, max_msg_size: -1, max_msgs_per_subject: -1, discard: 'old', num_replicas: Number(fields.replicas ?? 1), allow_direct: true,
    });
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
      h(Field, { label: 'Most messages' }, h('input', { name: 'messages', type: 'number', min: 1, placeholder: 'any' })),
      h(Field, { label: 'Most MB' }, h('input', { name: 'size', type: 'number', min: 1, placeholder: 'any' })),
      h(Field, { label: 'Hours' }, h('input', { name: 'age', type: 'number', min: 0, step: 'any', placeholder: 'for ever' }))));
}

function CreateConsumer({ client, stream, onClose, again }) {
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
