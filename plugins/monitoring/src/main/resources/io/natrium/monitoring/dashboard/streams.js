// The list of streams, and of buckets.

import { Card, Choice, Empty, Icon, Pill, State, Table, Trouble, h, useRemembered, useState } from './ui.js';
import { Pages, usePages } from './paging.js';
import { Scope, streamScope } from './scope.js';
import { bytes, count, plural, rate, whole } from './format.js';
import { listStreams, pathOf } from './catalog.js';
import { live, useRates } from './server.js';
import { pauseFor, usePolled } from './poll.js';
import { session, useSession } from './session.js';
import { AccountChoice } from './sign-in.js';
import { Bucket } from './bucket.js';
import { ConsumerPage } from './consumer.js';
import { CreateBucket, CreateStream } from './create.js';
import { Export, Import } from './transfer.js';
import { Replicas } from './replicas.js';
import { Sparkline } from './charts.js';
import { StreamPage } from './stream.js';
import { streamProblems } from './diagnosis.js';

const PAGE = 50;
const DIALOGS = { stream: CreateStream, bucket: CreateBucket, export: Export, import: Import };
const ORDERS = { name: 'by name', bytes: 'largest first', messages: 'most messages', lag: 'largest lag', attention: 'only with problems' };

export function Streams({ path: [account, name, consumer], search, go, theme }) {
  const key = pathOf('streams', account, name, consumer);
  if (consumer) return h(ConsumerPage, { key, account, stream: name, name: consumer, go, theme });
  return name ? h(StreamPage, { key, account, name, go, theme }) : h(List, { search, go });
}

export const Buckets = ({ path: [account, name, entry], search, go }) =>
  (name ? h(Bucket, { key: pathOf('buckets', account, name), account, name, entry, go }) : h(List, { search, go, buckets: true }));

function Problems({ stream }) {
  const [tone, text] = streamProblems(stream)[0] ?? [];
  if (text) return h(State, { tone, text });
  if (stream.troubled_consumers) return h(State, { tone: 'warn', text: plural(stream.troubled_consumers, 'consumer problem') });
  return !stream.state && h(Pill, { title: stream.refusal }, 'on other servers');
}

const ACCOUNT = { name: 'account_name', title: 'Account', wide: true };
const SIZE = { title: 'Size', numeric: true, show: one => bytes(one.state?.bytes) };
const SERVERS = { title: 'Servers', wide: true, show: one => h(Replicas, { group: one.cluster, leads: one.leads, brief: true }) };
const STATE = { title: 'State', show: one => h(Problems, { stream: one }) };

const streamColumns = rates => [
  { title: 'Stream', show: one => h('span', {}, h('b', {}, one.name), h('small', { class: 'clipped' }, (one.config.subjects ?? []).join(', '))) },
  ACCOUNT,
  { title: 'Messages', numeric: true, show: one => whole(one.state?.messages) },
  { ...SIZE, wide: true },
  { title: 'Messages in', numeric: true, wide: true, show: one => {
    const now = one.state ? rate(rates.of(one.key, one.state.last_seq, one.now)) : '–';
    return h('span', { class: 'trend' }, !live.inCluster && h(Sparkline, { values: rates.trend(one.key), width: 90, height: 26 }), now);
  } },
  { title: 'Consumers', numeric: true, wide: true, show: one => whole(one.state?.consumer_count) },
  { title: 'Lag', numeric: true, wide: true, show: one => (one.state ? count(one.lag) : '–') },
  live.inCluster && SERVERS,
  STATE,
];

const bucketColumns = () => [
  { title: 'Bucket', show: one => h('span', {}, h('b', {}, one.name.replace(/^(KV|OBJ)_/, '')), h('small', {}, one.name.startsWith('KV_') ? 'keys' : 'objects')) },
  ACCOUNT,
  { title: 'Keys, with deleted', numeric: true, show: one => (one.name.startsWith('KV_') && one.state ? whole(one.state.num_subjects ?? 0) : '–') },
  SIZE,
  live.inCluster && SERVERS,
  STATE,
];

function List({ search, go, buckets }) {
  const { clients, users } = useSession();
  const [sort, setSort] = useRemembered('order', 'name');
  const [dialog, setDialog] = useState('');
  const pages = usePages(`${sort} ${search} ${clients.length}`);
  const { data, error, busy, again } = usePolled(
    () => listStreams({ search, sort, buckets }, pages.offsets, PAGE),
    [search, sort, pages.number, clients],
    page => pauseFor(page?.known * (sort === 'name' ? 0.5 : 4)));
  const client = users.includes(session.client) ? session.client : users.at(-1);
  const rates = useRates();
  const noun = buckets ? 'bucket' : 'stream';
  if (!live.hasJetStream && !live.inCluster && !users.length) {
    return h(Card, {}, h(Empty, { icon: 'streams' }, 'This server runs without JetStream. Start it with -js, or with a block jetstream in its configuration.'));
  }
  const side = [
    (live.hasJetStream || session.system) && h(Choice, { label: 'Order', value: sort, options: ORDERS, onChange: setSort }),
    users.length > 0 && [h('button', { onClick: () => setDialog('export') }, 'Export'), h('button', { onClick: () => setDialog('import') }, 'Import')],
    h('button', { class: 'primary', onClick: () => (users.length ? setDialog(noun) : session.begin()) }, h(Icon, { name: 'plus' }), users.length ? 'Create' : 'Connect to create'),
  ];
  const empty = search ? `No ${noun} has that.` : sort === 'attention' ? `No ${noun} has a problem.` : `There are no ${noun}s yet.`;
  return h(Card, { title: data ? plural(data.total, noun) : 'Loading…', side },
    h(Trouble, { error }),
    data && [
      h(Scope, { text: streamScope(data), failed: data.failed }),
      h(Table, { columns: buckets ? bucketColumns() : streamColumns(rates), rows: data.rows, empty, onOpen: one => go(pathOf(noun + 's', one.account, one.name)) }),
      h(Pages, { pages, size: PAGE, total: data.total, next: data.next, busy }),
    ],
    dialog && client && h(DIALOGS[dialog], { client, choice: h(AccountChoice, { clients: users, client }), onClose: () => setDialog(''), again }));
}
