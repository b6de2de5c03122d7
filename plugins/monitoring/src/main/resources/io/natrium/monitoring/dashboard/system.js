// The server itself: how it feels, its plugins, its limits.

import { Card, Empty, Facts, Meter, Pill, Table, Trouble, h } from './ui.js';
import { ago, bytes, duration, moment, plural, whole } from './format.js';
import { useDocument, useLive } from './server.js';

const DOCUMENTS = ['varz', 'connz', 'subsz', 'routez', 'gatewayz', 'leafz', 'accountz', 'accstatz', 'jsz', 'streamz', 'historyz', 'raftz', 'pluginz', 'healthz?details=true', 'metrics', 'debug/vars'];
const NANOS = 1e9;

export function System() {
  const { varz, health } = useLive();
  const { data: plugins, error } = useDocument('pluginz', 4000);
  if (!varz) return null;
  return h('div', { class: 'grid' },
    h(Health, { health }),
    h(Resources, { varz }),
    h(Plugins, { plugins, error }),
    varz.logins?.authenticators && h(Logins, { logins: varz.logins }),
    h(Card, { title: 'About', class: 'half' }, h(Facts, { facts: about(varz) })),
    h(Card, { title: 'Documents', class: 'half' },
      h('p', { class: 'hint' }, 'What this page shows comes from these, which programs read too.'),
      h('p', { class: 'links' }, DOCUMENTS.filter(path => path !== 'streamz' || varz.jetstream?.stats).map(path => h('a', { key: path, href: path }, '/' + path.split('?')[0])))));
}

const about = varz => ({
  Name: varz.server_name,
  Version: `${varz.version}, Natrium ${varz.natrium}${varz.git_commit ? ` (${varz.git_commit})` : ''}`,
  Runtime: varz.go,
  Clients: `${varz.host}:${varz.port}`,
  Started: moment(varz.start),
  Configuration: `read ${ago(varz.config_load_time)}`,
  Tags: (varz.tags ?? []).join(', '),
  Cluster: varz.cluster?.name,
  'Max payload': bytes(varz.max_payload),
  'Max connections': whole(varz.max_connections),
  Authentication: varz.auth_required ? 'required' : 'not required',
  TLS: varz.tls_required ? 'required' : 'not required',
  Id: h('code', {}, varz.server_id),
});

function Health({ health }) {
  const errors = health?.errors ?? [];
  const side = h(Pill, { tone: errors.length ? 'bad' : 'good' }, errors.length ? plural(errors.length, 'problem') : 'healthy');
  return h(Card, { title: 'Health', class: 'half', side },
    errors.length
      ? h('ul', { class: 'notes' }, errors.map(one => h('li', { key: one.error, class: 'bad' }, h('div', {}, h('b', {}, one.error),
        h('small', {}, [one.type.toLowerCase(), one.since && `since ${moment(one.since)}`].filter(Boolean).join(' · ')), one.remedy && h('p', {}, one.remedy)))))
      : h(Empty, {}, 'Clients can connect and every part works.'));
}

function Resources({ varz }) {
  const { memory = {}, descriptors = {} } = varz.resources ?? {};
  const disk = varz.jetstream?.disk ?? {};
  const rows = [
    ['Heap', memory.heap_used, memory.heap_max, bytes],
    ['Buffers', memory.buffers_used, memory.buffers_max, bytes],
    ['Descriptors', descriptors.open, descriptors.max, whole],
    ['Connections', varz.connections, varz.max_connections, whole],
    ['Disk', disk.total - disk.free, disk.total, bytes],
    ['JetStream files', varz.jetstream?.stats?.storage, varz.jetstream?.config?.max_storage, bytes],
    ['JetStream memory', varz.jetstream?.stats?.memory, varz.jetstream?.config?.max_memory, bytes],
  ].filter(([, value, most]) => value >= 0 && most > 0);
  return h(Card, { title: 'Resources', class: 'half' },
    h('ul', { class: 'limits' }, rows.map(([name, value, most, show]) =>
      h('li', { key: name }, h('span', {}, name), h(Meter, { value, of: most }), h('small', {}, `${show(value)} of ${show(most)}`)))));
}

const TONES = { active: 'good', started: 'good', running: 'good', failed: 'bad', refused: 'bad' };

/** To the server, "configured" is the step of the life cycle before the start. */
const stateOf = plugin => (plugin.state === 'configured' ? 'not started' : plugin.state);

function Logins({ logins }) {
  const rows = logins.authenticators.map((one, at) => ({ ...one, key: at, place: at + 1 }));
  const detail = one => one.fault ?? (one.configured_users && 'the users of the configuration');
  const state = one => (one.configured_users && { required: 'has users', optional: 'no users' }[one.state]) || one.state;
  return h(Card, { title: 'Logins' },
    h(Table, { rows, sort: ['place', false], empty: 'No authenticator is loaded.', columns: [
      { name: 'place', title: 'Asked' },
      { name: 'plugin', title: 'Authenticator', show: one => h('span', {}, h('b', {}, one.plugin), detail(one) && h('small', {}, detail(one))) },
      { name: 'state', title: 'State', show: one => h(Pill, { tone: one.state === 'away' || one.state === 'unloaded' || one.fault ? 'bad' : '' }, state(one)) },
      { name: 'order', title: 'Order', numeric: true }] }),
    h('p', { class: 'hint' }, logins.anonymous + '.'));
}

function Plugins({ plugins, error }) {
  const rows = [...(plugins?.plugins ?? []), ...(plugins?.refused ?? []).map(one => ({ ...one, state: 'refused', reason: `${one.source}: ${one.reason}` }))].map(one => ({ ...one, state: stateOf(one), key: one.id + one.source }));
  return h(Card, { title: rows.length ? plural(rows.length, 'plugin') : 'Plugins' },
    h(Trouble, { error }),
    plugins && h(Table, { rows, sort: ['id', false], empty: 'No plugin is loaded.', columns: [
      { name: 'id', title: 'Plugin', show: one => h('span', {}, h('b', {}, one.id), one.reason && h('small', {}, one.reason)) },
      { name: 'state', title: 'State', show: one => h(Pill, { tone: TONES[one.state] ?? '' }, one.state) },
      { name: 'version', title: 'Version', wide: true },
      { name: 'calls', title: 'Calls', numeric: true, wide: true, show: one => whole(one.calls) },
      { name: 'errors', title: 'Errors', numeric: true, show: one => whole(one.errors) },
      { name: 'p99', title: '99 % within', numeric: true, wide: true, show: one => (one.calls ? duration(one.p99 / NANOS) : '–') },
      { name: 'longest', title: 'Longest call', numeric: true, wide: true, show: one => (one.calls ? duration(one.longest / NANOS) : '–') }] }));
}
