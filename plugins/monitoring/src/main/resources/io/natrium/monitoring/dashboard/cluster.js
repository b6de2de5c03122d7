// The other servers: a map of the links to them, what passes there, and who leads and follows in JetStream.
import { Card, Empty, Pill, Table, h } from './ui.js';
import { bytes, plural, rate, serverName, whole } from './format.js';
import { live, useDocument, useLive, useRates } from './server.js';
import { Replication, Servers } from './members.js';
import { missing } from './servers.js';

const COLORS = { route: '--out', gateway: '--third', 'leaf node': '--fourth', hub: '--in' };
const MOST_ON_MAP = 12;

/** One entry for each other server or cluster; pooled routes and both ways of a gateway count together. */
function linksOf(varz, routez, gatewayz, leafz) {
  const links = new Map();
  const add = (kind, name, now, connection) => {
    const key = `${kind} ${name}`;
    const link = links.get(key) ?? { key, kind, name: serverName(name), now: Date.parse(now), connections: 0, in: 0, out: 0, pending: 0, subscriptions: 0 };
    links.set(key, link);
    if (!connection) return;
    link.connections++;
    link.in += connection.in_msgs;
    link.out += connection.out_msgs;
    link.pending += connection.pending_size ?? connection.pending_bytes ?? 0;
    link.subscriptions += connection.subscriptions;
    link.ip ??= connection.ip;
    link.rtt ??= connection.rtt?.replace(/(\.\d)\d+/, '$1');
  };
  routez?.routes?.forEach(one => add('route', one.remote_name || one.remote_id, routez.now, one));
  missing().filter(one => one.seen).forEach(one => add('route', one.name, varz.now));
  if (gatewayz) {
    varz.gateway?.gateways?.filter(one => one.name !== varz.gateway.name).forEach(one => add('gateway', one.name, gatewayz.now));
    for (const [name, ways] of [gatewayz.outbound_gateways, gatewayz.inbound_gateways].flatMap(all => Object.entries(all ?? {}))) {
      [ways].flat().forEach(one => add('gateway', name, gatewayz.now, one.connection));
    }
  }
  leafz?.leafs?.forEach(one => add(one.is_spoke ? 'hub' : 'leaf node', one.name, leafz.now, one));
  return [...links.values()].sort((a, b) => a.key.localeCompare(b.key));
}

export function Cluster({ go }) {
  const { varz } = useLive();
  const { data: routez } = useDocument('routez');
  const { data: gatewayz } = useDocument('gatewayz');
  const { data: leafz } = useDocument('leafz');
  const rates = useRates();
  if (!varz) return null;
  const rows = linksOf(varz, routez, gatewayz, leafz).map(one => ({
    ...one, inRate: rates.of('i' + one.key, one.in, one.now), outRate: rates.of('o' + one.key, one.out, one.now),
  }));
  return h('div', { class: 'grid' },
    live.inCluster && h(Servers, {}),
    h(Card, { title: rows.length ? plural(rows.length, 'link') : 'Links', side: varz.cluster?.name && h(Pill, {}, `cluster ${varz.cluster.name}`) },
      rows.length
        ? [h(LinkMap, { own: serverName(varz.server_name), links: rows.slice(0, MOST_ON_MAP) }), h(Links, { rows })]
        : h(Empty, { icon: 'cluster' }, 'No route, gateway or leaf node is connected.')),
    live.inCluster && h(Replication, { go }));
}

/** This server in the middle, routes to its left, the others to its right. A busier link is thicker. */
function LinkMap({ own, links }) {
  const sides = [links.filter(one => one.kind === 'route'), links.filter(one => one.kind !== 'route')];
  const height = 60 * Math.max(2, ...sides.map(side => side.length));
  const node = (x, y, name, note) => h('g', { transform: `translate(${x} ${y})` },
    h('rect', { x: -80, y: -22, width: 160, height: 44, rx: 10 }),
    h('text', { y: -3 }, name.length > 18 ? name.slice(0, 17) + '…' : name), h('text', { y: 13, class: 'note' }, note));
  const spoke = (link, x, y) => {
    const busy = link.inRate + link.outRate;
    return h('g', { key: link.key, class: link.connections ? '' : 'down', style: { color: `var(${link.connections ? COLORS[link.kind] : '--bad'})` } },
      h('path', { d: `M0 0C${x / 2} 0 ${x / 2} ${y} ${x} ${y}`, 'stroke-width': 1.5 + Math.log10(1 + busy) }),
      node(x, y, link.name, `${link.kind} · ${link.connections ? rate(busy) : 'down'}`));
  };
  return h('svg', { class: 'map', viewBox: `-420 ${-height / 2} 840 ${height}`, 'aria-hidden': 'true' },
    sides.map((side, right) => side.map((link, i) => spoke(link, right ? 330 : -330, (i + 0.5) * height / side.length - height / 2))),
    node(0, 0, own, 'this server'));
}

const Links = ({ rows }) => h(Table, { rows, sort: ['kind', true], columns: [
  { name: 'name', title: 'To', show: one => h('span', {}, h('b', {}, one.name), h('small', {}, one.ip)) },
  { name: 'kind', title: 'Kind', show: one => (one.connections ? one.kind : h(Pill, { tone: 'bad' }, `${one.kind} down`)) },
  { name: 'connections', title: 'Connections', numeric: true, wide: true },
  { name: 'subscriptions', title: 'Subs', numeric: true, wide: true, show: one => whole(one.subscriptions) },
  { name: 'rtt', title: 'RTT', numeric: true, wide: true, value: one => one.rtt ?? '' },
  { name: 'inRate', title: 'In', numeric: true, show: one => rate(one.inRate) },
  { name: 'outRate', title: 'Out', numeric: true, show: one => rate(one.outRate) },
  { name: 'pending', title: 'Pending', numeric: true, wide: true, show: one => bytes(one.pending) }] });
