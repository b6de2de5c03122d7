// Who is connected, who was, and what they do.

import { Card, Choice, Confirm, Dialog, Facts, Pill, Table, Trouble, h, useRemembered, useState } from './ui.js';
import { FoundSessions, MqttSession, sessionPath } from './mqtt.js';
import { ORDERS, describeConnection, listConnections } from './connection-list.js';
import { Pages, usePages } from './paging.js';
import { Scope, beyondThisServer, ownName } from './scope.js';
import { ago, byteRate, bytes, moment, plural, rate, serverName, whole } from './format.js';
import { live, useRates } from './server.js';
import { pauseFor, usePolled } from './poll.js';
import { session, useSession } from './session.js';
import { askServer } from './servers.js';

const PAGE = 100;
const MAX_SUBSCRIPTIONS = 200;

const clientOf = one => [one.lang, one.version].filter(Boolean).join(' ') || (one.kind === 'Leafnode' ? 'leaf node' : one.type);
const accountOf = one => one.name_tag || one.account || '$G';
const nameOf = one => one.name || one.mqtt_client;
const hasMqtt = () => live.varz.mqtt?.port > 0;

function columns(closed, rates) {
  const common = [
    { name: 'cid', title: '#', numeric: true },
    { title: 'Name', show: one => h('span', {}, h('b', {}, nameOf(one) || '–'), h('small', {}, clientOf(one))) },
    live.inCluster && { title: 'Server', show: one => serverName(one.server) },
    { title: 'Account', show: accountOf },
    { title: 'Address', wide: true, show: one => `${one.ip}:${one.port}` },
  ];
  return closed ? [...common,
    { title: 'Reason', show: one => h(Pill, { tone: one.reason === 'Client Closed' ? '' : 'warn' }, one.reason) },
    { title: 'When', wide: true, show: one => ago(one.stop) },
    { title: 'Messages out', numeric: true, wide: true, show: one => whole(one.out_msgs) },
  ] : [...common,
    { title: 'Subs', numeric: true, wide: true, show: one => whole(one.subscriptions) },
    { title: 'Messages in', numeric: true, wide: true, show: one => rate(rates.of('i' + one.key, one.in_msgs, one.now)) },
    { title: 'Messages out', numeric: true, show: one => rate(rates.of('o' + one.key, one.out_msgs, one.now)) },
    { title: 'Bytes', numeric: true, wide: true, show: one => byteRate(rates.of('b' + one.key, one.in_bytes + one.out_bytes, one.now)) },
    { title: 'Pending', numeric: true, wide: true, show: one => (one.pending_bytes > 65536 ? h(Pill, { tone: 'warn' }, bytes(one.pending_bytes)) : bytes(one.pending_bytes)) },
    { title: 'RTT', numeric: true, wide: true, show: one => one.rtt?.replace(/(\.\d)\d+/, '$1') || '–' },
    { title: 'Uptime', numeric: true, wide: true, show: one => ago(one.start).replace(' ago', '') },
  ];
}

/** The path is `closed`, `mqtt` with an account and a client ID, or the number of a connection and, for another server, that server's id. */
export function Connections({ path, search, typed, go }) {
  const [first, serverId = live.varz.server_id] = path;
  if (first === 'mqtt') return h(MqttSession, { key: path.join('/'), account: path[1], clientId: path[2] });
  const closed = first === 'closed';
  return h('div', { class: 'grid' },
    typed && hasMqtt() && h(FoundSessions, { key: 'mqtt ' + typed, clientId: typed, go }),
    h(List, { key: closed, closed, search, go, cid: !closed && Number(first), serverId }));
}

function List({ closed, search, go, cid, serverId }) {
  const { clients } = useSession();
  const [order, setOrder] = useRemembered('order', 'msgs_to');
  const pages = usePages(`${order} ${search} ${clients.length}`);
  const { data, error, busy, again } = usePolled(
    () => listConnections({ search, closed, order }, pages.offsets, PAGE),
    [search, order, pages.number, clients],
    page => pauseFor(Math.max(live.varz.connections, page?.total ?? 0) * (search ? 3 : 0.2)));
  const rates = useRates();
  const side = [
    !closed && !search && h(Choice, { label: 'Which ones first', value: order, onChange: setOrder, options: Object.fromEntries(Object.entries(ORDERS).map(([name, [title]]) => [name, title])) }),
    h('div', { class: 'switch' },
      h('a', { class: closed ? '' : 'on', href: '#/connections' }, 'Open'), h('a', { class: closed ? 'on' : '', href: '#/connections/closed' }, 'Closed')),
  ];
  const scope = live.inCluster && !session.system && `These are the connections of ${ownName()}. ${beyondThisServer('connections')}`;
  return h(Card, { title: data ? plural(data.total, closed ? 'closed connection' : 'connection') : 'Loading…', side },
    h(Trouble, { error }),
    data && [
      h(Scope, { text: scope, failed: data.failed }),
      h(Table, { columns: columns(closed, rates), rows: data.rows, empty: search ? 'No connection has that.' : 'Nobody is here.', onOpen: closed ? undefined : one => go(`connections/${one.cid}/${one.serverId}`) }),
      h(Pages, { pages, size: PAGE, total: data.total, next: data.next, busy }),
    ],
    cid > 0 && h(Details, { key: `${serverId} ${cid}`, serverId, cid, changed: again, onClose: () => go('connections') }));
}

function Details({ serverId, cid, changed, onClose }) {
  const { clients, system } = useSession();
  const { data: one, error, again } = usePolled(() => describeConnection(serverId, cid), [clients], pauseFor(live.varz.connections / 5));
  const [closing, setClosing] = useState(false);
  const title = (one && nameOf(one)) || `Connection ${cid}`;
  const subscriptions = (one?.subscriptions_list_detail ?? []).map(each => ({ ...each, key: each.sid + each.subject, qgroup: each.qgroup ?? '' }));
  return h(Dialog, { title, onClose },
    h(Trouble, { error }),
    one === null && h('p', {}, 'It is not connected any more.'),
    one && [
      h('div', { class: 'actions' }, system
        ? h('button', { class: 'danger', onClick: () => setClosing(true) }, 'Close the connection')
        : h('button', { onClick: () => session.ask(true) }, 'Connect as a system user to close it')),
      h(Facts, { facts: {
        Server: serverName(one.server), Account: accountOf(one), User: one.authorized_user, Client: clientOf(one), Address: `${one.ip}:${one.port}`,
        'MQTT session': one.mqtt_client && hasMqtt() && h('a', { href: '#/' + sessionPath(one.account || '$G', one.mqtt_client) }, one.mqtt_client),
        Connected: moment(one.start), 'Last activity': ago(one.last_activity), 'Round trip': one.rtt, TLS: one.tls_version && `${one.tls_version}, ${one.tls_cipher_suite}`,
        'Messages in': whole(one.in_msgs), 'Messages out': whole(one.out_msgs), 'Bytes in': bytes(one.in_bytes), 'Bytes out': bytes(one.out_bytes), Pending: bytes(one.pending_bytes),
      } }),
      h('h3', {}, plural(subscriptions.length, 'subscription') + (subscriptions.length > MAX_SUBSCRIPTIONS ? `, of which the busiest ${MAX_SUBSCRIPTIONS}` : '')),
    ],
    subscriptions.length > 0 && h(Table, { rows: subscriptions.sort((a, b) => b.msgs - a.msgs).slice(0, MAX_SUBSCRIPTIONS), sort: ['msgs', true], columns: [
      { name: 'subject', title: 'Subject', show: each => h('code', {}, each.subject) },
      { name: 'qgroup', title: 'Queue' },
      { name: 'msgs', title: 'Messages', numeric: true, show: each => whole(each.msgs) }] }),
    system && closing && h(Confirm, {
      title: `Close ${title}?`, action: 'Disconnect', onClose: () => setClosing(false), again,
      run: () => askServer(system, serverId, 'KICK', { cid }).then(changed),
    }, 'Messages that are on their way to it are lost. Most clients connect again by themselves.'));
}
