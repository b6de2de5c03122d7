// Finds what needs attention on a server, from its documents {varz, health, plugins, closed}.

import { ago, plural, serverName, serverTime } from './format.js';
import { answering, askServer } from './servers.js';
import { MINOR } from './stream-check.js';
import { live } from './server.js';
import { pathOf } from './catalog.js';

/** The severity of what comes before all else. */
export const BLOCKING = Infinity;

/** As long as the alert NatriumMessagesDropped fires. */
const RECENT_MILLIS = 15 * 60_000;
const SLOW_SHOWN = 4;
const DECLARED = { missing: 'is missing', different: 'differs from its declaration', unchecked: 'cannot be checked' };

/** Health checks that fail for each group that has lost its leader or its majority. */
const ABOUT_REPLICATION = /^JetStream .*(meta leader|group has no leader)$/;

const isRecent = time => serverTime() - Date.parse(time) < RECENT_MILLIS;

/** The server lists only the first few, so one more note counts the rest. */
function declarationNotes({ declarations: { problems = [], missing = 0, different = 0 } = {} }) {
  const unlisted = missing + different - problems.filter(one => one.state !== 'unchecked').length;
  const note = { tone: 'warn', href: '#/streams' };
  return [
    ...problems.map(one => ({ ...note, title: `Declared ${one.kind} ${one.name} ${DECLARED[one.state]}`, text: `account ${one.account} · ${one.reason}`, about: one.account })),
    ...(unlisted > 0 ? [{ ...note, title: `${plural(unlisted, 'more declaration')} missing or different`, text: 'see the log' }] : []),
  ];
}

const dropNotes = varz => (varz.stream_drops?.streams ?? []).filter(one => isRecent(one.last)).map(one => ({
  tone: 'warn', href: '#/' + (one.stream && one.account ? pathOf('streams', one.account, one.stream) : 'streams'), about: one.account,
  title: `${one.stream ? 'Stream ' + one.stream : 'A stream'} has dropped ${plural(one.dropped, 'message')}`,
  text: [one.account && `account ${one.account}`, one.reason, ago(one.last)].filter(Boolean).join(' · '),
}));

const lossNotes = varz => (varz.replication?.waiting ?? []).map(one => ({
  tone: 'bad', severity: BLOCKING, href: '#/cluster', about: one.account,
  title: `${one.stream ? 'Stream ' + one.stream : 'The meta group'} waits for ${one.servers.map(name => serverName(name)).join(', ')}`,
  text: [one.account && `account ${one.account}`, 'their stores may have acknowledged data', 'start them with those stores, or run “natrium accept-loss”'].filter(Boolean).join(' · '),
}));

const healthNotes = (health, inOutage) => (health?.errors ?? []).filter(problem => !(inOutage && ABOUT_REPLICATION.test(problem.error))).map(problem => ({
  tone: 'bad', title: problem.error, href: '#/server',
  text: [problem.since ? `for ${ago(problem.since).replace(' ago', '')}` : problem.type.toLowerCase(), problem.remedy].filter(Boolean).join(' · '),
}));

const pluginNotes = ({ varz, health, plugins }) => [
  ...(plugins?.plugins ?? []).filter(plugin => plugin.state === 'failed')
    .map(plugin => ({ tone: 'bad', title: `Plugin ${plugin.id} failed`, text: plugin.reason, href: '#/server' })),
  ...(varz.logins?.authenticators ?? []).filter(one => one.fault && !health?.errors?.some(problem => problem.error.includes(one.fault)))
    .map(one => ({ tone: 'bad', title: `Plugin ${one.plugin} cannot check some logins`, text: one.fault, href: '#/server' })),
  ...(plugins?.refused ?? []).map(one => ({
    tone: 'warn', title: `Plugin file ${one.source.split(/[\\/]/).at(-1)} is refused`, href: '#/server',
    text: `${one.reason} · ${plugins.plugins.some(running => running.source === one.source) ? 'replace' : 'replace or remove'} it before the next start`,
  })),
];

const connectionNotes = closed => (closed?.connections ?? []).filter(one => one.reason.startsWith('Slow Consumer') && isRecent(one.stop)).slice(0, SLOW_SHOWN).map(one => ({
  tone: 'warn', severity: MINOR, title: `${one.name || 'Connection ' + one.cid} was too slow`, text: `${one.reason} · ${ago(one.stop)}`, href: '#/connections/closed', about: one.cid,
}));

/** Each note has a `key`, which is equal where several servers report one thing. */
export function serverNotes(server, inOutage) {
  const { varz } = server;
  const isOwn = varz.server_id === live.varz.server_id;
  const shared = [...lossNotes(varz), ...declarationNotes(varz)];
  const own = [...healthNotes(server.health, inOutage), ...pluginNotes(server), ...dropNotes(varz), ...connectionNotes(server.closed)];
  // The page Server shows this server alone.
  const placed = note => (isOwn ? note : { ...note, title: `${serverName(varz.server_name)}: ${note.title}`, href: note.href === '#/server' ? '#/cluster' : note.href });
  return [...shared, ...own.map(placed)].map(note => ({ ...note, key: `${note.title} ${note.about}` }));
}

async function describe(system, id) {
  const ask = (name, options = {}) => askServer(system, id, name, options);
  const [varz, health, plugins] = await Promise.all([ask('VARZ'), ask('HEALTHZ', { details: true, consumers: true, disk: true }), ask('PLUGINZ')]);
  return { varz, health, plugins, closed: varz.slow_consumers ? await ask('CONNZ', { state: 1, sort: 'stop', limit: 512 }) : undefined };
}

/** The documents of the other servers, which only a system user can ask, and in `failed` why some are missing. */
export async function describeOthers(system) {
  const others = system && live.inCluster ? (await answering(system)).map(one => one.server).filter(({ id }) => id !== live.varz.server_id) : [];
  const results = await Promise.allSettled(others.map(({ id }) => describe(system, id)));
  return {
    servers: results.flatMap(({ value }) => value ?? []),
    failed: results.flatMap(({ reason }, i) => (reason ? [`${serverName(others[i].name)}: ${reason.message}`] : [])),
  };
}
