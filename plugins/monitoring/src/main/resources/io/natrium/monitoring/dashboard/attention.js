// What does not go as it should, worst first.

import { Card, Icon, Pill, Trouble, h, useEffect, useState } from './ui.js';
import { Scope, beyondThisServer, ownName } from './scope.js';
import { ago, plural, serverName, whole } from './format.js';
import { live, useDocument, useLive } from './server.js';
import { pauseFor, usePolled, useStore } from './poll.js';
import { MINOR, checkStreams, worstFirst } from './stream-check.js';
import { lacksMetaLeader, lostServers, warnings } from './health.js';
import { useSession } from './session.js';
import { standbyAge } from './diagnosis.js';

const SHOWN = 8;
const MAX_SHOWN = 100;
const NAMED = 3;

/** Health checks that fail for each group that has lost its leader or its majority. */
const ABOUT_REPLICATION = /^JetStream .*(meta leader|group has no leader)$/;

function effects({ names = [], unavailable, degraded } = {}) {
  const named = names.slice(0, NAMED);
  return [
    unavailable && `${named.join(', ')}${unavailable > named.length ? ` and ${plural(unavailable - named.length, 'more stream')}` : ''} ${unavailable === 1 ? 'is' : 'are'} unavailable`,
    lacksMetaLeader() && 'streams cannot be created or changed',
    degraded && `${plural(degraded, 'stream')} with a replica offline`,
  ].filter(Boolean).join(' · ');
}

/** One note for each missing server. The first has the effects of all. */
function outageNotes(outage) {
  const gone = lostServers();
  const all = effects(outage);
  const note = { tone: 'bad', href: '#/cluster' };
  if (!gone.length) return all ? [{ ...note, title: lacksMetaLeader() ? 'The meta group has no leader' : 'A server does not answer', text: all }] : [];
  return gone.map(({ name, seen }, at) => ({
    ...note, title: `Server ${serverName(name)} is missing`,
    text: [seen ? `last seen ${ago(new Date(seen))}` : 'offline', at === 0 && all && (gone.length > 1 ? `with ${gone.length} servers missing, ${all}` : all)].filter(Boolean).join(' · '),
  }));
}

const DECLARED = { missing: 'is missing', different: 'differs from its declaration', unchecked: 'cannot be checked' };

/** The server lists only the first few, so one more note counts the rest. */
function declarationNotes() {
  const { problems = [], missing = 0, different = 0 } = live.varz.declarations ?? {};
  const unlisted = missing + different - problems.filter(one => one.state !== 'unchecked').length;
  const note = { tone: 'warn', href: '#/streams' };
  return [
    ...problems.map(one => ({ ...note, title: `Declared ${one.kind} ${one.name} ${DECLARED[one.state]}`, text: `account ${one.account} · ${one.reason}` })),
    ...(unlisted > 0 ? [{ ...note, title: `${plural(unlisted, 'more declaration')} missing or different`, text: 'see the log' }] : []),
  ];
}

/** As long as the alert NatriumMessagesDropped fires. */
const DROPS_SHOWN_MILLIS = 15 * 60_000;

const dropNotes = () => (live.varz.stream_drops?.streams ?? []).filter(one => new Date(live.varz.now) - new Date(one.last) < DROPS_SHOWN_MILLIS).map(one => ({
  tone: 'warn', href: '#/streams', title: `${one.stream ? 'Stream ' + one.stream : 'A stream'} has dropped ${plural(one.dropped, 'message')}`,
  text: [one.account && `account ${one.account}`, one.reason, ago(one.last)].filter(Boolean).join(' · '),
}));

const lossNotes = () => (live.varz.replication?.waiting ?? []).map(one => ({
  tone: 'bad', href: '#/cluster', title: `${one.stream ? 'Stream ' + one.stream : 'The meta group'} waits for ${one.servers.map(name => serverName(name)).join(', ')}`,
  text: [one.account && `account ${one.account}`, 'their stores may have acknowledged data', 'start them with those stores, or run “natrium accept-loss”'].filter(Boolean).join(' · '),
}));

function serverNotes(plugins, outage) {
  const causes = outageNotes(outage);
  return [
    ...lossNotes(),
    ...causes,
    ...(live.health?.errors ?? []).filter(problem => !(causes.length && ABOUT_REPLICATION.test(problem.error))).map(problem => ({
      tone: 'bad', title: problem.error, href: '#/server',
      text: [problem.since ? `for ${ago(problem.since).replace(' ago', '')}` : problem.type.toLowerCase(), problem.remedy].filter(Boolean).join(' · '),
    })),
    ...(plugins?.plugins ?? []).filter(plugin => plugin.state === 'failed')
      .map(plugin => ({ tone: 'bad', title: `Plugin ${plugin.id} failed`, text: plugin.reason, href: '#/server' })),
    ...(live.varz.logins?.authenticators ?? []).filter(one => one.fault && !live.health?.errors?.some(problem => problem.error.includes(one.fault)))
      .map(one => ({ tone: 'bad', title: `Plugin ${one.plugin} cannot check some logins`, text: one.fault, href: '#/server' })),
    ...(plugins?.refused ?? [])
      .map(one => ({ tone: 'warn', title: `Plugin file ${one.source.split(/[\\/]/).at(-1)} is refused`, text: `${one.reason} · ${plugins.plugins.some(running => running.source === one.source) ? 'replace' : 'replace or remove'} it before the next start`, href: '#/server' })),
    ...declarationNotes(),
    ...dropNotes(),
  ];
}

const connectionNotes = closed => (closed?.connections ?? []).filter(one => one.reason.startsWith('Slow Consumer')).slice(0, 4).map(one => ({
  tone: 'warn', severity: MINOR, title: `${one.name || 'Connection ' + one.cid} was too slow`, text: `${one.reason} · ${ago(one.stop)}`, href: '#/connections/closed',
}));

function scopeOf(streams) {
  if (!live.inCluster || streams.everywhere) return '';
  const progress = streams.checked < streams.total ? ` ${whole(streams.checked)} of the ${whole(streams.total)} streams of your logins are checked so far.` : '';
  return `${ownName()} checks itself, the streams that it leads, and in part those that it follows. ${beyondThisServer('stream problems')}${progress}`;
}

/** Draws nothing. It is part of every page, so that the header says the same on all. */
export function Checks() {
  const { clients } = useSession();
  useLive();
  const { data: plugins } = useDocument('pluginz', 10000);
  const { data: closed } = useDocument(live.varz.slow_consumers ? 'connz?state=closed&sort=stop&limit=512' : null, 10000);
  const { data: streams, error } = usePolled(checkStreams, [clients], found => pauseFor(4 * found?.known));
  const notes = [...serverNotes(plugins, streams?.outage), ...[...streams?.notes ?? [], ...connectionNotes(closed)].sort(worstFirst)];
  useEffect(() => warnings.set({ notes, streams, error }));
  return null;
}

export function Attention() {
  const [limit, setLimit] = useState(SHOWN);
  const { notes, streams, error } = useStore(warnings).found;
  const scope = streams && scopeOf(streams);
  const isComplete = streams && !scope && !streams.failed.length;
  const side = notes.length ? h(Pill, { tone: notes[0].tone }, notes.length + (streams?.more ? '+' : '')) : isComplete && h(Pill, { tone: 'good' }, 'all well');
  return h(Card, { title: 'Needs attention', side },
    h(Trouble, { error }),
    streams && (scope || streams.failed.length > 0) && h(Scope, { text: scope, failed: streams.failed }),
    notes.length
      ? h('ul', { class: 'notes' }, notes.slice(0, limit).map(({ tone, title, text, href }, at) =>
        h('li', { key: href + at, class: tone }, h('a', { href }, h(Icon, { name: 'alert' }), h('div', {}, h('b', {}, title), h('small', {}, text))))))
      : streams && h('p', { class: 'hint' }, isComplete ? 'Health checks pass, and all consumers are on time.' : 'Nothing in what this page can see.'),
    streams?.standbys.map(one => h('p', { key: one.account_name, class: 'hint' }, `The standby of account ${one.account_name} ${standbyAge(one.standby)}.`)),
    notes.length > limit && limit < MAX_SHOWN
      ? h('nav', { class: 'pages' }, h('button', { onClick: () => setLimit(MAX_SHOWN) }, 'Show more'))
      : streams?.more > 0 && h('p', { class: 'pages' }, h('a', { href: '#/streams' }, `${plural(streams.more, 'more stream')}: choose “only with problems” in Streams`)));
}
