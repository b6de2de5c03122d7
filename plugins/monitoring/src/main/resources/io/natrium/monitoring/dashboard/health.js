// The state of the cluster, or of a server alone, in the header of every page.

import { Pill, h } from './ui.js';
import { Store, useStore } from './poll.js';
import { live, useLive } from './server.js';
import { plural, serverName } from './format.js';
import { missing } from './servers.js';

export const lacksMetaLeader = () => Boolean(live.varz.jetstream?.meta) && !live.varz.jetstream.meta.leader;

/** The missing servers, and those that JetStream has given up although their routes have not timed out yet. */
export function lostServers() {
  const silent = (live.varz.jetstream?.meta?.replicas ?? []).filter(one => one.offline);
  return [...new Map([...silent, ...missing()].map(one => [one.name, one])).values()];
}

/** What needs attention: the header counts the notes, and the overview lists them. `streams` is missing until they are checked. */
class Warnings extends Store {
  found = { notes: [] };

  set(found) {
    this.found = found;
    this.tell();
  }
}

export const warnings = new Warnings();

/** As [tone, text, view], by the worst that is known. */
function state() {
  const gone = lostServers();
  if (live.varz.replication?.blocked) return ['bad', 'waits for lost stores', 'overview'];
  if (gone.length) return ['bad', `${gone.length === 1 ? serverName(gone[0].name) : plural(gone.length, 'server')} missing`, 'cluster'];
  if (lacksMetaLeader()) return ['bad', 'no meta leader', 'cluster'];
  const { notes, streams } = warnings.found;
  const isBad = notes.some(note => note.tone === 'bad');
  if (notes.length) return [isBad ? 'bad' : 'warn', (streams?.more > 0 ? 'over ' : '') + plural(notes.length, isBad ? 'problem' : 'warning'), 'overview'];
  if (!live.health || !streams) return ['', 'health unknown', 'server'];
  const servers = Math.max(live.varz.jetstream?.meta?.cluster_size ?? 0, (live.varz.remotes ?? 0) + 1);
  return servers > 1 ? ['good', `${servers} servers online`, 'cluster'] : ['good', 'server healthy', 'server'];
}

export function Status() {
  const { varz, error } = useLive();
  useStore(warnings);
  if (error) return h(Pill, { tone: 'bad', title: error.message }, 'no answer');
  if (!varz) return null;
  const [tone, text, view] = state();
  return h('a', { href: '#/' + view }, h(Pill, { tone }, text));
}
