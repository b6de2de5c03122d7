// The MQTT sessions of one client ID, connected or absent.

import { Card, Confirm, Facts, Heading, Pending, Pill, Table, Trouble, h, useState } from './ui.js';
import { ago, bytes, duration, moment, plural, serverName, whole } from './format.js';
import { session, useSession } from './session.js';
import { Scope } from './scope.js';
import { pathOf } from './catalog.js';
import { read } from './server.js';
import { usePolled } from './poll.js';

const MAX_SUBSCRIPTIONS = 200;
const DELETE_PATIENCE = 30_000;
const TONES = { connected: 'good', absent: 'warn', unreachable: 'bad' };

export const sessionPath = (account, clientId) => pathOf('connections', 'mqtt', account, clientId);

const useLookup = (clientId, account) => usePolled(() => read('mqttz', { client_id: clientId, account }), [clientId, account]);
const stateOf = one => h(Pill, { tone: TONES[one.state] }, one.state);
const Incomplete = ({ errors }) => errors && h(Scope, { failed: errors.map(error => error + '.') });

/** The sessions whose client ID is exactly the searched text; nothing if there are none. */
export function FoundSessions({ clientId, go }) {
  const { data, error } = useLookup(clientId);
  const rows = (data?.sessions ?? []).map(one => ({ ...one, key: one.account }));
  return (rows.length > 0 || error || data?.errors) && h(Card, { title: rows.length ? plural(rows.length, 'MQTT session') : 'MQTT sessions' },
    h(Trouble, { error }),
    h(Incomplete, { errors: data?.errors }),
    rows.length > 0 && h(Table, { rows, onOpen: one => go(sessionPath(one.account, one.client_id)), columns: [
      { title: 'Client ID', show: one => h('b', {}, one.client_id) },
      { title: 'Account', name: 'account' },
      { title: 'State', show: stateOf },
      { title: 'Last disconnect', wide: true, show: one => (one.last_disconnect ? ago(one.last_disconnect.time) : '–') },
      { title: 'Queued', numeric: true, show: one => whole(one.queue?.messages) }] }));
}

export function MqttSession({ account, clientId }) {
  const { data, error, again } = useLookup(clientId, account);
  const [one] = data?.sessions ?? [];
  if (!one) {
    const trouble = error ?? (data?.errors && new Error(data.errors.join('; ')));
    return h(Pending, { error: trouble, back: 'connections', gone: data && !trouble && `${account} has no MQTT session ${clientId}` });
  }
  const exists = one.state !== 'ended';
  return h('div', { class: 'grid' },
    h(Card, { title: h(Heading, { back: 'connections', title: clientId, note: `MQTT session of ${account}` }), side: exists && h(Deletion, { account, clientId, again }) },
      h(Trouble, { error }),
      h(Incomplete, { errors: data.errors }),
      h(Facts, { facts: factsOf(one) })),
    exists && [h(Queue, one), h(Will, one), h(Subscriptions, one)]);
}

function factsOf(one) {
  const { connection, last_disconnect: left, expiry_seconds: expiry } = one;
  return {
    State: stateOf(one),
    Session: one.state !== 'ended' && { true: 'persistent', false: 'clean' }[one.persistent],
    Expiry: one.persistent && (expiry ? duration(expiry) : 'never'),
    User: one.user,
    ...connection && {
      Server: serverName(connection.server), Address: `${connection.ip}:${connection.port}`,
      Connected: moment(connection.start), 'Last activity': ago(connection.last_activity),
    },
    'Last disconnect': left && moment(left.time),
    Reason: left?.reason,
  };
}

const Queue = ({ account, queue, connection, persistent }) => h(Card, { title: 'Queue', class: 'half' },
  !queue && h('p', { class: 'hint' }, persistent === false ? 'A clean session stores no messages.' : 'Not known.'),
  h(Facts, { facts: {
    ...queue && { Messages: whole(queue.messages), 'In flight': whole(queue.in_flight), Dropped: whole(queue.dropped) },
    Unsent: connection && bytes(connection.pending_bytes),
    Consumer: queue?.consumer && h('a', { href: '#/' + pathOf('streams', account, '$MQTT_msgs', queue.consumer) }, queue.consumer),
  } }));

const Will = ({ will, persistent }) => h(Card, { title: 'Will', class: 'half' }, will
  ? h(Facts, { facts: {
    Topic: h('code', {}, will.topic), QoS: will.qos, Retained: will.retain ? 'yes' : 'no', Size: bytes(will.bytes),
    Delay: will.delay_seconds && duration(will.delay_seconds), Due: will.due && moment(will.due),
  } })
  : h('p', { class: 'hint' }, persistent === undefined ? 'Not known.' : 'No will is waiting.'));

function Subscriptions({ subscriptions, num_subscriptions: total }) {
  const rows = subscriptions.slice(0, MAX_SUBSCRIPTIONS).map(each => ({ ...each, key: each.filter }));
  return h(Card, { title: plural(total, 'subscription') + (total > rows.length ? `, of which the first ${rows.length}` : '') },
    h(Table, { rows, sort: ['filter', false], empty: 'It is subscribed to nothing.', columns: [
      { name: 'filter', title: 'Filter', show: each => h('code', {}, each.filter) },
      { name: 'qos', title: 'QoS', numeric: true, show: each => whole(each.qos) }] }));
}

function Deletion({ account, clientId, again }) {
  const client = useSession().of(account);
  const [asking, setAsking] = useState(false);
  if (!client) return h('button', { onClick: () => session.begin() }, 'Log in to delete it');
  const run = async () => {
    const { error } = (await client.request('$MQTT.API.SESSION.DELETE', JSON.stringify({ client_id: clientId }), { patience: DELETE_PATIENCE })).json();
    if (error) throw new Error(error.description);
  };
  return [
    h('button', { class: 'danger', onClick: () => setAsking(true) }, 'Delete'),
    asking && h(Confirm, { title: `Delete ${clientId}?`, action: 'Delete', run, again, onClose: () => setAsking(false) },
      'Its connection is closed and its will is published. Its subscriptions and queued messages will be gone for good.'),
  ];
}
