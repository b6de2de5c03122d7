// What does not go as it should, worst first.

import { Card, Empty, Icon, Pill, Trouble, h, useState } from './ui.js';
import { Scope, beyondThisServer, ownName } from './scope.js';
import { ago, plural, serverName, whole } from './format.js';
import { live, useDocument } from './server.js';
import { pauseFor, usePolled } from './poll.js';
import { checkStreams } from './stream-check.js';
import { missing } from './servers.js';
import { useSession } from './session.js';

const SHOWN = 8;
const MAX_SHOWN = 100;

function serverNotes(plugins, closed) {
  const meta = live.varz.jetstream?.meta;
  return [
    ...(live.health?.errors ?? []).map(problem => ({
      tone: 'bad', title: problem.error, href: '#/server',
      text: [problem.since ? `for ${ago(problem.since).replace(' ago', '')}` : problem.type.toLowerCase(), problem.remedy].filter(Boolean).join(' · '),
    })),
    ...(plugins?.plugins ?? []).filter(plugin => plugin.state === 'failed')
      .map(plugin => ({ tone: 'bad', title: `Plugin ${plugin.id} failed`, text: plugin.reason, href: '#/server' })),
    ...missing().map(({ name, seen }) => ({ tone: 'bad', title: `Server ${serverName(name)} is missing`, text: seen ? `last seen ${ago(new Date(seen))}` : 'offline', href: '#/cluster' })),
    ...(meta && !meta.leader ? [{ tone: 'bad', title: 'The meta group has no leader', text: 'streams cannot be created or changed', href: '#/cluster' }] : []),
    ...(closed?.connections ?? []).filter(one => one.reason.startsWith('Slow Consumer')).slice(0, 4).map(one => ({
      tone: 'warn', title: `${one.name || 'Connection ' + one.cid} was too slow`, text: `${one.reason} · ${ago(one.stop)}`, href: '#/connections/closed',
    })),
  ];
}

function scopeOf(streams) {
  if (!live.inCluster || streams.everywhere) return '';
  const progress = streams.checked < streams.total ? ` ${whole(streams.checked)} of the ${whole(streams.total)} streams of your logins are checked so far.` : '';
  return `${ownName()} checks itself and the streams that it leads. ${beyondThisServer('stream problems')}${progress}`;
}

export function Attention() {
  const { clients } = useSession();
  const [limit, setLimit] = useState(SHOWN);
  const { data: plugins } = useDocument('pluginz', 10000);
  const { data: closed } = useDocument(live.varz.slow_consumers ? 'connz?state=closed&sort=stop&limit=512' : null, 10000);
  const { data: streams, error } = usePolled(checkStreams, [clients], found => pauseFor(4 * found?.known));
  const notes = [...serverNotes(plugins, closed), ...streams?.notes ?? []].sort((a, b) => (b.tone === 'bad') - (a.tone === 'bad'));
  const scope = streams && scopeOf(streams);
  const isComplete = streams && !scope && !streams.failed.length;
  const side = notes.length ? h(Pill, { tone: notes[0].tone }, notes.length + (streams?.more ? '+' : '')) : isComplete && h(Pill, { tone: 'good' }, 'all well');
  return h(Card, { title: 'Needs attention', class: 'half', side },
    h(Trouble, { error }),
    streams && (scope || streams.failed.length > 0) && h(Scope, { text: scope, failed: streams.failed }),
    notes.length
      ? h('ul', { class: 'notes' }, notes.slice(0, limit).map(({ tone, title, text, href }) =>
        h('li', { key: href + title, class: tone }, h('a', { href }, h(Icon, { name: 'alert' }), h('div', {}, h('b', {}, title), h('small', {}, text))))))
      : streams && h(Empty, {}, isComplete ? 'Health is fine, consumers move, nobody was too slow.' : 'Nothing in what this page can see.'),
    notes.length > limit && limit < MAX_SHOWN
      ? h('nav', { class: 'pages' }, h('button', { onClick: () => setLimit(MAX_SHOWN) }, 'Show more'))
      : streams?.more > 0 && h('p', { class: 'pages' }, h('a', { href: '#/streams' }, `${plural(streams.more, 'more stream')}: choose “only with problems” in Streams`)));
}
