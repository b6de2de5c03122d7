// What does not go as it should, worst first.

import { Card, Icon, Pill, Trouble, h, useEffect, useState } from './ui.js';
import { Scope, beyondThisServer, ownName } from './scope.js';
import { ago, plural, serverName, whole } from './format.js';
import { live, useDocument, useLive } from './server.js';
import { pauseFor, usePolled, useStore } from './poll.js';
import { MINOR, checkStreams, worstFirst } from './stream-check.js';
import { BLOCKING, describeOthers, serverNotes } from './server-check.js';
import { lacksMetaLeader, lostServers, warnings } from './health.js';
import { useSession } from './session.js';
import { standbyAge } from './diagnosis.js';

const SHOWN = 8;
const MAX_SHOWN = 100;
const NAMED = 3;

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

function scopeOf(streams) {
  const unjudged = streams.unjudged ? ` The servers of ${plural(streams.unjudged, 'stream')} give no verdict on them.` : '';
  if (!live.inCluster || streams.everywhere) return unjudged.trim();
  const progress = streams.checked < streams.total ? ` ${whole(streams.checked)} of the ${whole(streams.total)} streams of your logins are checked so far.` : '';
  return `${ownName()} checks itself, the streams that it leads, and in part those that it follows. ${beyondThisServer('stream problems')}${progress}${unjudged}`;
}

/** Draws nothing. It is part of every page, so that the header says the same on all. */
export function Checks() {
  const { clients, system } = useSession();
  const { varz, health } = useLive();
  const { data: plugins } = useDocument('pluginz', 10000);
  const { data: closed } = useDocument(varz.slow_consumers ? 'connz?state=closed&sort=stop&limit=512' : null, 10000);
  const { data: streams, error } = usePolled(checkStreams, [clients], found => pauseFor(4 * found?.known));
  const { data: others, error: unasked } = usePolled(() => describeOthers(system), [system], system ? 10000 : Infinity);
  const causes = outageNotes(streams?.outage);
  const ofServers = [{ varz, health, plugins, closed }, ...others?.servers ?? []].flatMap(server => serverNotes(server, causes.length > 0));
  const distinct = [...new Map(ofServers.map(note => [note.key, note])).values()];
  const all = [...distinct.filter(note => note.severity === BLOCKING), ...causes, ...distinct.filter(note => !note.severity),
    ...[...streams?.notes ?? [], ...distinct.filter(note => note.severity === MINOR)].sort(worstFirst)];
  const failed = [...streams?.failed ?? [], ...others?.failed ?? [], ...(unasked ? [unasked.message] : [])];
  useEffect(() => warnings.set({ notes: all, streams: (others || unasked) && streams && { ...streams, failed }, error }));
  return null;
}

const standbyText = ({ account_name: account, standby }) => `The standby of account ${account} ${standby
  ? standbyAge(standby) : 'has an unknown age: only the servers with a working replica of NATRIUM_MIGRATION know it'}.`;

export function Attention() {
  const [limit, setLimit] = useState(SHOWN);
  const { notes, streams, error } = useStore(warnings).found;
  const scope = streams && scopeOf(streams);
  const isComplete = streams && !scope && !streams.failed.length && streams.standbys.every(one => one.standby);
  const side = notes.length ? h(Pill, { tone: notes[0].tone }, notes.length + (streams?.more ? '+' : '')) : isComplete && h(Pill, { tone: 'good' }, 'all well');
  return h(Card, { title: 'Needs attention', side },
    h(Trouble, { error }),
    streams && (scope || streams.failed.length > 0) && h(Scope, { text: scope, failed: streams.failed }),
    notes.length
      ? h('ul', { class: 'notes' }, notes.slice(0, limit).map(({ tone, title, text, href }, at) =>
        h('li', { key: href + at, class: tone }, h('a', { href }, h(Icon, { name: 'alert' }), h('div', {}, h('b', {}, title), h('small', {}, text))))))
      : streams && h('p', { class: 'hint' }, isComplete ? 'Health checks pass, and all consumers are on time.' : 'Nothing in what this page can see.'),
    streams?.standbys.map(one => h('p', { key: one.account_name, class: 'hint' }, standbyText(one))),
    notes.length > limit && limit < MAX_SHOWN
      ? h('nav', { class: 'pages' }, h('button', { onClick: () => setLimit(MAX_SHOWN) }, 'Show more'))
      : streams?.more > 0 && h('p', { class: 'pages' }, h('a', { href: '#/streams' }, `${plural(streams.more, 'more stream')}: choose “only with problems” in Streams`)));
}
