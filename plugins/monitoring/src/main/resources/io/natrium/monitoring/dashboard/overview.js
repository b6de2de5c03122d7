// The first view: what needs a hand, and what the server does.

import { Card, Empty, h } from './ui.js';
import { Scope, ownName } from './scope.js';
import { Sparkline, TimeChart } from './charts.js';
import { byteRate, bytes, count, plural, rate, short, size, whole } from './format.js';
import { live, read, useLive, useRates } from './server.js';
import { Attention } from './attention.js';
import { usePolled } from './poll.js';

function Tile({ title, parts: [value, unit], note, values, color, href }) {
  return h('a', { class: 'card tile', href },
    h('h3', {}, title),
    h('p', {}, h('b', {}, value), h('span', {}, unit)),
    h('small', {}, note),
    h(Sparkline, { values, color }));
}

function latestRate(values) {
  if (!values.length) return ['–', ''];
  const [value, unit] = short(values.at(-1));
  return [value, unit + '/s'];
}

/** CONNZ sorts by totals, so the candidates are those that have received most, sent most, or were active last. */
async function busiest() {
  const lists = await Promise.all(['msgs_to', 'msgs_from', 'last'].map(sort => read('connz', { sort, limit: 32 })));
  return { now: lists[0].now, connections: [...new Map(lists.flatMap(list => list.connections ?? []).map(one => [one.cid, one])).values()] };
}

export function Overview({ theme }) {
  const { varz, series, times } = useLive();
  // The server looks at every connection for this list, so many are asked for less often.
  const { data: top } = usePolled(busiest, [], varz?.connections > 1000 ? 30000 : 4000);
  return h('div', { class: 'grid' },
    h(Attention, {}),
    live.inCluster && h(Scope, { text: `The rates and the busiest connections are those of ${ownName()}. Cluster has the other servers.`, connect: false }),
    h('div', { class: 'tiles' },
      h(Tile, { title: 'Messages in', parts: latestRate(series.inMsgs), note: `${whole(varz.in_msgs)} since start`, values: series.inMsgs, color: '--in', href: '#/connections' }),
      h(Tile, { title: 'Messages out', parts: latestRate(series.outMsgs), note: `${whole(varz.out_msgs)} since start`, values: series.outMsgs, color: '--out', href: '#/connections' }),
      h(Tile, { title: 'Connections', parts: short(varz.connections), note: `${whole(varz.total_connections)} since start`, values: series.connections, color: '--third', href: '#/connections' }),
      h(Tile, { title: 'Subscriptions', parts: short(varz.subscriptions), note: 'in all accounts', values: series.subscriptions, color: '--third', href: '#/accounts' }),
      h(Tile, { title: 'CPU', parts: [varz.cpu.toFixed(varz.cpu < 10 ? 1 : 0), '%'], note: `of ${whole(100 * varz.cores)} % on ${plural(varz.cores, 'core')}`, values: series.cpu, color: '--fourth', href: '#/server' }),
      h(Tile, { title: 'Memory', parts: size(varz.mem), note: varz.jetstream?.stats ? `${bytes(varz.jetstream.stats.storage)} in files` : 'of the process', values: series.mem, color: '--fourth', href: '#/server' })),
    h(Card, { title: 'Messages', class: 'half' },
      h(TimeChart, { times, theme, group: 'live', format: rate, lines: [
        { title: 'in', color: '--in', values: series.inMsgs }, { title: 'out', color: '--out', values: series.outMsgs }] })),
    h(Card, { title: 'Bytes', class: 'half' },
      h(TimeChart, { times, theme, group: 'live', format: byteRate, binary: true, lines: [
        { title: 'in', color: '--in', values: series.inBytes }, { title: 'out', color: '--out', values: series.outBytes }] })),
    h(Busiest, { connections: top?.connections ?? [], now: top?.now }));
}

/** Stands in until a second look gives the current rate. */
const averageRate = (one, time) => (one.in_msgs + one.out_msgs) * 1000 / Math.max(1000, time - Date.parse(one.start));

function Busiest({ connections, now }) {
  const rates = useRates();
  const time = now ? Date.parse(now) : 0;
  const rows = connections
    .map(one => ({ one, rate: rates.of(one.cid, one.in_msgs + one.out_msgs, time) ?? averageRate(one, time) }))
    .sort((a, b) => b.rate - a.rate)
    .slice(0, 8);
  const most = Math.max(1, rows[0]?.rate ?? 0);
  return h(Card, { title: 'Busiest connections', side: h('a', { href: '#/connections' }, 'all') },
    rows.length
      ? h('ol', { class: 'bars' }, rows.map(row => h('li', { key: row.one.cid },
        h('a', { href: `#/connections/${row.one.cid}` },
          h('span', {}, row.one.name || `#${row.one.cid}`),
          h('i', {}, h('i', { style: { width: Math.max(1, row.rate / most * 100) + '%' } })),
          h('b', {}, count(row.rate), h('small', {}, '/s'))))))
      : h(Empty, { icon: 'connections' }, 'Nobody is connected.'));
}
