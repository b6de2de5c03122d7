// Who shares the server, and how much each uses.

import { Card, Pill, Table, Trouble, h } from './ui.js';
import { byteRate, bytes, plural, rate, whole } from './format.js';
import { Scope, ownName } from './scope.js';
import { live, useDocument, useRates } from './server.js';
import { pauseFor } from './poll.js';

export function Accounts({ search }) {
  const { data, error } = useDocument('accstatz?unused=true');
  const { data: jsz } = useDocument('jsz?accounts=true', jetStream => pauseFor(jetStream?.streams));
  const rates = useRates();
  const now = Date.parse(data?.now);
  const stores = new Map((jsz?.account_details ?? []).map(one => [one.id, one]));
  const rows = (data?.account_statz ?? []).map(one => ({
    ...one,
    key: one.acc,
    inRate: rates.of('i' + one.acc, one.received.msgs, now),
    outRate: rates.of('o' + one.acc, one.sent.msgs, now),
    byteRate: rates.of('b' + one.acc, one.received.bytes + one.sent.bytes, now),
    stored: (stores.get(one.acc)?.storage ?? 0) + (stores.get(one.acc)?.memory ?? 0),
  })).filter(one => `${one.name} ${one.acc}`.toLowerCase().includes(search));
  const columns = [
    { name: 'name', title: 'Account', show: one => h('b', { title: one.acc }, one.name) },
    { name: 'conns', title: 'Connections', numeric: true, show: one => whole(one.conns) },
    { name: 'num_subscriptions', title: 'Subscriptions', numeric: true, wide: true, show: one => whole(one.num_subscriptions) },
    { name: 'inRate', title: 'Messages in', numeric: true, show: one => rate(one.inRate) },
    { name: 'outRate', title: 'Messages out', numeric: true, show: one => rate(one.outRate) },
    { name: 'byteRate', title: 'Bytes', numeric: true, wide: true, show: one => byteRate(one.byteRate) },
    { name: 'stored', title: 'Stored', numeric: true, wide: true, show: one => (stores.has(one.acc) ? bytes(one.stored) : '–') },
    { name: 'slow_consumers', title: 'Slow consumers', numeric: true, wide: true, show: one => (one.slow_consumers ? h(Pill, { tone: 'warn' }, whole(one.slow_consumers)) : '0') },
  ];
  return h(Card, { title: data ? plural(rows.length, 'account') : 'Accounts' },
    h(Trouble, { error }),
    live.inCluster && h(Scope, { text: `These are the figures of ${ownName()} alone, but Stored counts the replicas on all servers.`, connect: false }),
    data && h(Table, { columns, rows, sort: ['outRate', true], empty: 'No account has that name.' }));
}
