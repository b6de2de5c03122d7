// The first view: what the server does, and what needs a hand.

import { Card, Empty, Icon, Pill, h } from './ui.js';
import { Sparkline, TimeChart } from './charts.js';
import { ago, byteRate, bytes, count, plural, rate, short, size, whole } from './format.js';
import { useDocument, useLive, useRates } from './server.js';
import { replicationTrouble } from './replicas.js';
import { standstill, streamsOf } from './streams.js';

function Tile({ title, parts: [value, unit], note, values, color, href }) {
  return h('a', { class: 'card tile', href },
    h('h3', {}, title),
    h('p', {}, h('b', {}, value), h('span', {}, unit)),
    h('small', {}, note),
    h(Sparkline, { values, color }));
}

const last = values => values[values.length - 1] ?? 0;
const perSecond = ([value, unit]) => [value, unit + '/s'];

export function Overview({ theme }) {
  const { varz, series, times, health } = useLive();
  const { data: jsz } = useDocument('jsz?consumers=true&config=true&max_consumers=1024', 5000);
  // The server looks at every connection for this list, so many are asked for less often.
  const { data: top } = useDocument('connz?sort=msgs_to&limit=64', varz?.connections > 1000 ? 30000 : 4000);
  if (!varz) return h('p', { class: 'loading' }, 'Waiting for the server…');
  return h('div', { class: 'grid' },
    h('div', { class: 'tiles' },
      h(Tile, { title: 'Messages in', parts: perSecond(short(last(series.inMsgs))), note: `${whole(varz.in_msgs)} since start`, values: series.inMsgs, color: '--in', href: '#/connections' }),
      h(Tile, { title: 'Messages out', parts: perSecond(short(last(series.outMsgs))), note: `${whole(varz.out_msgs)} since start`, values: series.outMsgs, color: '--out', href: '#/connections' }),
      h(Tile, { title: 'Connections', parts: short(varz.connections), note: `${whole(varz.total_connections)} since start`, values: series.connections, color: '--third', href: '#/connections' }),
      h(Tile, { title: 'Subscriptions', parts: short(varz.subscriptions), note: varz.jetstream?.stats ? plural(jsz?.streams ?? 0, 'stream') : 'no JetStream', values: series.subscriptions, color: '--third', href: '#/accounts' }),
      h(Tile, { title: 'Processor', parts: [varz.cpu.toFixed(varz.cpu < 10 ? 1 : 0), '%'], note: `${plural(varz.cores, 'core')}, 100 % is one`, values: series.cpu, color: '--fourth', href: '#/server' }),
      h(Tile, { title: 'Memory', parts: size(varz.mem), note: varz.jetstream?.stats ? `${bytes(varz.jetstream.stats.storage)} in files` : 'of the process', values: series.mem, color: '--fourth', href: '#/server' })),
    h(Card, { title: 'Messages', class: 'half' },
      h(TimeChart, { times, theme, group: 'live', format: rate, lines: [
        { title: 'in', color: '--in', values: series.inMsgs }, { title: 'out', color: '--out', values: series.outMsgs }] })),
    h(Card, { title: 'Bytes', class: 'half' },
      h(TimeChart, { times, theme, group: 'live', format: byteRate, binary: true, lines: [
        { title: 'in', color: '--in', values: series.inBytes }, { title: 'out', color: '--out', values: series.outBytes }] })),
    h(Attention, { health, jsz, varz }),
    h(Busiest, { connections: top?.connections ?? [], now: top?.now }));
}

/** What does not go as it should, worst first. */
function troubles(health, jsz, plugins) {
  const found = [];
  for (const problem of health?.errors ?? []) {
    const since = problem.since ? `since ${ago(problem.since).replace(' ago', '')}` : problem.type.toLowerCase();
    found.push({ tone: 'bad', title: problem.error, text: [since, problem.remedy].filter(Boolean).join(' · '), href: '#/server' });
  }
  for (const plugin of plugins?.plugins ?? []) {
    if (plugin.state === 'failed') found.push({ tone: 'bad', title: `Plugin ${plugin.id} failed`, text: plugin.reason, href: '#/server' });
  }
  const replication = (name, group) => {
    const trouble = replicationTrouble(group);
    if (trouble) found.push({ tone: group.leader ? 'warn' : 'bad', title: `${name} ${trouble}`, text: 'replication', href: '#/cluster' });
  };
  replication('The meta group', jsz?.meta_cluster);
  for (const { path, stream, consumers } of streamsOf(jsz)) {
    replication(stream.name, stream.cluster);
    for (const consumer of consumers) {
      const why = standstill(consumer);
      if (why) {
        found.push({
          tone: 'warn', title: `${stream.name} › ${consumer.name} stands still`, text: `${plural(consumer.num_pending, 'message')} wait · ${why}`,
          href: '#/' + path,
        });
      }
    }
  }
  return found;
}

function Attention({ health, jsz, varz }) {
  const { data: plugins } = useDocument('pluginz', 10000);
  const { data: closed } = useDocument(varz.slow_consumers ? 'connz?state=closed&sort=stop&limit=512' : null, 10000);
  const found = troubles(health, jsz, plugins);
  const slow = (closed?.connections ?? []).filter(one => one.reason.startsWith('Slow Consumer')).slice(0, 4);
  slow.forEach(one => found.push({
    tone: 'warn', title: `${one.name || 'Connection ' + one.cid} was too slow`, text: `${one.reason} · ${ago(one.stop)}`, href: '#/connections/closed',
  }));
  const side = found.length ? h(Pill, { tone: found[0].tone }, found.length) : h(Pill, { tone: 'good' }, 'all well');
  return h(Card, { title: 'Needs attention', class: 'half', side },
    found.length
      ? h('ul', { class: 'notes' }, found.slice(0, 8).map(({ tone, title, text, href }) =>
        h('li', { key: title, class: tone }, h('a', { href }, h(Icon, { name: 'alert' }), h('div', {}, h('b', {}, title), h('small', {}, text))))))
      : h(Empty, {}, 'Health is fine, consumers move, nobody was too slow.'));
}

function Busiest({ connections, now }) {
  const rates = useRates();
  const time = now ? Date.parse(now) : 0;
  const rows = connections
    .map(one => ({ one, rate: rates.of(one.cid, one.in_msgs + one.out_msgs, time) }))
    .sort((a, b) => b.rate - a.rate)
    .slice(0, 8);
  const most = Math.max(1, rows[0]?.rate ?? 0);
  return h(Card, { title: 'Busiest connections', class: 'half', side: h('a', { href: '#/connections' }, 'all') },
    rows.length
      ? h('ol', { class: 'bars' }, rows.map(row => h('li', { key: row.one.cid },
        h('a', { href: `#/connections/${row.one.cid}` },
          h('span', {}, row.one.name || `#${row.one.cid}`),
          h('i', {}, h('i', { style: { width: Math.max(1, row.rate / most * 100) + '%' } })),
          h('b', {}, count(row.rate), h('small', {}, '/s'))))))
      : h(Empty, { icon: 'connections' }, 'Nobody is connected.'));
}
