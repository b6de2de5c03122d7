// The servers of the cluster, also the missing ones, and the replicas of its streams.

import { Card, Pill, State, Table, Trouble, h } from './ui.js';
import { Pages, usePages } from './paging.js';
import { Scope, ownName, streamScope } from './scope.js';
import { ago, bytes, count, plural, rate, serverName, whole } from './format.js';
import { answering } from './servers.js';
import { lostServers } from './health.js';
import { live, useRates } from './server.js';
import { pauseFor, usePolled } from './poll.js';
import { isStreamJudged, replicationTrouble, streamProblems } from './diagnosis.js';
import { Replicas } from './replicas.js';
import { listStreams } from './catalog.js';
import { useSession } from './session.js';

const PAGE = 25;

function serversOf(answers) {
  const { varz } = live;
  const meta = varz.jetstream?.meta;
  const names = [...live.peers.map(one => one.name), ...(meta?.replicas ?? []).map(one => one.name), meta?.leader].filter(Boolean);
  const all = new Map(names.map(name => [name, { name }]));
  lostServers().forEach(one => all.set(one.name, { ...one, gone: true }));
  for (const { server, statsz } of answers) {
    if (!all.get(server.name)?.gone) all.set(server.name, { ...statsz, name: server.name, version: server.ver, place: server.cluster, time: server.time, messages: statsz?.received.msgs });
  }
  all.set(varz.server_name, { ...varz, name: varz.server_name, place: varz.cluster?.name, time: varz.now, messages: varz.in_msgs });
  return [...all.values()].map(one => ({ ...one, key: one.name }));
}

/** The replicas in the VARZ of a follower are the other members. */
function withThisServer(meta) {
  const name = live.varz.server_name;
  const others = (meta.replicas ?? []).filter(one => one.name !== name);
  return others.length < meta.cluster_size ? { ...meta, replicas: [...others, { name }].sort((a, b) => a.name.localeCompare(b.name)) } : meta;
}

export function Servers() {
  const { system } = useSession();
  const { data: answers = [], error } = usePolled(() => (system ? answering(system) : []), [system], 5000);
  const rates = useRates();
  const rows = serversOf(answers);
  const gone = rows.filter(one => one.gone).length;
  const note = one => [one.place, one.name === live.varz.server_name && 'this server', one.name === live.varz.jetstream?.meta?.leader && 'meta leader'].filter(Boolean).join(' · ');
  return h(Card, { title: plural(rows.length, 'server'), side: gone > 0 && h(Pill, { tone: 'bad' }, `${gone} missing`) },
    h(Trouble, { error }),
    !system && h(Scope, { text: `These are the servers that ${ownName()} knows of. A system user sees the figures of all, also behind gateways.` }),
    h(Table, { rows, sort: ['name', false], columns: [
      { name: 'name', title: 'Server', show: one => h('span', {}, h('b', {}, serverName(one.name)), h('small', {}, note(one))) },
      { title: 'State', value: one => Number(!one.gone), name: 'gone', show: one => (one.gone
        ? h('span', {}, h(Pill, { tone: 'bad' }, 'missing'), one.seen && h('small', {}, `last seen ${ago(new Date(one.seen))}`)) : h(Pill, { tone: 'good' }, 'online')) },
      { name: 'connections', title: 'Connections', numeric: true, show: one => whole(one.connections) },
      { title: 'Messages in', numeric: true, wide: true, show: one => (one.time ? rate(rates.of(one.name + one.start, one.messages, Date.parse(one.time))) : '–') },
      { name: 'cpu', title: 'CPU', numeric: true, wide: true, show: one => (one.time ? `${count(one.cpu)} %` : '–') },
      { name: 'mem', title: 'Memory', numeric: true, wide: true, show: one => bytes(one.mem) },
      { title: 'Stored', numeric: true, wide: true, show: one => bytes(one.jetstream?.stats?.storage) },
      { title: 'Up', numeric: true, wide: true, show: one => (one.start ? ago(one.start).replace(' ago', '') : '–') }] }));
}

export function Replication({ go }) {
  const { clients } = useSession();
  const pages = usePages(String(clients.length));
  const { data, error, busy } = usePolled(() => listStreams({}, pages.offsets, PAGE), [pages.number, clients], page => pauseFor(page?.known / 5));
  const meta = live.varz.jetstream?.meta;
  if (!meta && !data?.total) return null;
  const trouble = replicationTrouble(meta);
  const rows = [
    meta && { key: 'streams', name: 'Meta group', note: 'places streams on servers', cluster: withThisServer(meta), leads: meta.leader === live.varz.server_name, problem: trouble ? [meta.leader ? 'warn' : 'bad', trouble] : ['good', 'works'] },
    ...(data?.rows ?? []).map(one => ({ ...one, note: one.account_name, problem: streamProblems(one)[0] ?? (isStreamJudged(one) ? ['good', 'works'] : ['', one.state ? 'known to the leader' : 'on other servers']) })),
  ].filter(Boolean);
  return h(Card, { title: 'Replication' },
    h(Trouble, { error }),
    data && h(Scope, { text: streamScope(data), failed: data.failed }),
    h(Table, { rows, onOpen: one => go(one.key), columns: [
      { title: 'Group', show: one => h('span', {}, h('b', {}, one.name), h('small', {}, one.note)) },
      { title: 'Servers', show: one => h(Replicas, { group: one.cluster, leads: one.leads }) },
      { title: 'State', wide: true, show: ({ problem: [tone, text] }) => h(State, { tone, text }) }] }),
    data && h(Pages, { pages, size: PAGE, total: data.total, next: data.next, busy }));
}
