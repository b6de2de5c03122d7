// Who is connected, who was, and what they do.

import { Card, Dialog, Pill, Table, Trouble, h, useState } from './ui.js';
import { ago, byteRate, bytes, moment, plural, rate, whole } from './format.js';
import { useDocument, useRates } from './server.js';

const PAGE = 100;
const ORDERS = { msgs_to: 'most messages out', msgs_from: 'most messages in', bytes_to: 'most bytes out', pending: 'most pending', subs: 'most subscriptions', idle: 'longest idle', cid: 'oldest' };

const client = one => [one.lang, one.version].filter(Boolean).join(' ') || one.type;

export function Connections({ path: [state], search, go }) {
  const closed = state === 'closed';
  const [order, setOrder] = useState('msgs_to');
  const [page, setPage] = useState(0);
  const sort = closed ? 'stop' : order;
  const { data, error } = useDocument(`connz?auth=true&limit=${PAGE}&offset=${page * PAGE}&sort=${sort}${closed ? '&state=closed' : ''}`);
  const rates = useRates();
  const now = Date.parse(data?.now);
  const matches = one => [one.name, one.mqtt_client, one.ip, one.account, one.authorized_user, one.lang, String(one.cid)].some(text => text?.toLowerCase().includes(search));
  const rows = (data?.connections ?? []).map(one => ({
    ...one,
    key: one.cid,
    account: one.name_tag || one.account || '$G',
    name: one.name || one.mqtt_client || '',
    client: client(one),
    inRate: rates.of('i' + one.cid, one.in_msgs, now),
    outRate: rates.of('o' + one.cid, one.out_msgs, now),
    byteRate: rates.of('b' + one.cid, one.in_bytes + one.out_bytes, now),
  })).filter(matches);
  const common = [
    { name: 'cid', title: '#', numeric: true },
    { name: 'name', title: 'Name', show: one => h('b', {}, one.name || '–') },
    { name: 'account', title: 'Account' },
    { name: 'client', title: 'Client', wide: true },
    { name: 'ip', title: 'Address', wide: true, show: one => `${one.ip}:${one.port}` },
  ];
  const columns = closed ? [...common,
    { name: 'reason', title: 'Why it ended', show: one => h(Pill, { tone: one.reason === 'Client Closed' ? '' : 'warn' }, one.reason) },
    { name: 'stop', title: 'When', show: one => ago(one.stop) },
    { name: 'out_msgs', title: 'Messages out', numeric: true, wide: true, show: one => whole(one.out_msgs) },
  ] : [...common,
    { name: 'subscriptions', title: 'Subs', numeric: true, wide: true, show: one => whole(one.subscriptions) },
    { name: 'inRate', title: 'In', numeric: true, show: one => rate(one.inRate) },
    { name: 'outRate', title: 'Out', numeric: true, show: one => rate(one.outRate) },
    { name: 'byteRate', title: 'Bytes', numeric: true, wide: true, show: one => byteRate(one.byteRate) },
    { name: 'pending_bytes', title: 'Pending', numeric: true, show: one => (one.pending_bytes > 65536 ? h(Pill, { tone: 'warn' }, bytes(one.pending_bytes)) : bytes(one.pending_bytes)) },
    { name: 'rtt', title: 'RTT', numeric: true, wide: true, value: one => seconds(one.rtt), show: one => one.rtt?.replace(/(\.\d)\d+/, '$1') || '–' },
    { name: 'uptime', title: 'Since', wide: true, value: one => one.start, show: one => ago(one.start).replace(' ago', '') },
  ];
  const side = [
    !closed && h('select', { 'aria-label': 'Which ones first', value: order, onChange: event => { setOrder(event.target.value); setPage(0); } },
      Object.entries(ORDERS).map(([name, title]) => h('option', { key: name, value: name }, title))),
    h('div', { class: 'switch' },
      h('a', { class: closed ? '' : 'on', href: '#/connections' }, 'Open'), h('a', { class: closed ? 'on' : '', href: '#/connections/closed' }, 'Closed')),
  ];
  return h(Card, { title: data ? plural(data.total, closed ? 'closed connection' : 'connection') : 'Connections', side },
    h(Trouble, { error }),
    data && h(Table, { key: state, columns, rows, sort: closed ? ['stop', true] : ['outRate', true], empty: search ? 'No connection has that.' : 'Nobody is here.', onOpen: closed ? undefined : one => go(`connections/${one.cid}`) }),
    data?.total > PAGE && h(Pages, { page, setPage, total: data.total }),
    !closed && state && h(Details, { cid: state, onClose: () => go('connections') }));
}

const seconds = rtt => {
  const [, value, unit] = rtt?.match(/^([\d.]+)(µs|ms|s)$/) ?? [0, 0, 's'];
  return value * { µs: 1e-6, ms: 1e-3, s: 1 }[unit];
};

const Pages = ({ page, setPage, total }) => h('nav', { class: 'pages' },
  h('button', { disabled: page === 0, onClick: () => setPage(page - 1) }, 'Former'),
  h('span', {}, `${whole(page * PAGE + 1)} to ${whole(Math.min(total, (page + 1) * PAGE))} of ${whole(total)}`),
  h('button', { disabled: (page + 1) * PAGE >= total, onClick: () => setPage(page + 1) }, 'Next'));

function Details({ cid, onClose }) {
  const { data, error } = useDocument(`connz?cid=${encodeURIComponent(cid)}&subs=detail&auth=true`);
  const one = data?.connections[0];
  const facts = one && {
    Account: one.name_tag || one.account || '$G', User: one.authorized_user, Client: client(one), Address: `${one.ip}:${one.port}`,
    Connected: moment(one.start), 'Last activity': ago(one.last_activity), 'Round trip': one.rtt, TLS: one.tls_version && `${one.tls_version}, ${one.tls_cipher_suite}`,
    'Messages in': whole(one.in_msgs), 'Messages out': whole(one.out_msgs), 'Bytes in': bytes(one.in_bytes), 'Bytes out': bytes(one.out_bytes), Pending: bytes(one.pending_bytes),
  };
  const subscriptions = (one?.subscriptions_list_detail ?? []).map(each => ({ ...each, key: each.sid + each.subject, qgroup: each.qgroup ?? '' }));
  return h(Dialog, { title: one?.name || one?.mqtt_client || `Connection ${cid}`, onClose },
    h(Trouble, { error }),
    data && !one && h('p', {}, 'It is not connected any more.'),
    facts && h('dl', { class: 'facts' }, Object.entries(facts).filter(([, value]) => value).map(([name, value]) =>
      h('div', { key: name }, h('dt', {}, name), h('dd', {}, value)))),
    one && h('h3', {}, plural(subscriptions.length, 'subscription')),
    subscriptions.length > 0 && h(Table, { rows: subscriptions, sort: ['msgs', true], columns: [
      { name: 'subject', title: 'Subject', show: each => h('code', {}, each.subject) },
      { name: 'qgroup', title: 'Queue' },
      { name: 'msgs', title: 'Messages', numeric: true, show: each => whole(each.msgs) }] }));
}
