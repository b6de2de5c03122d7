// The servers of a Raft group: the field `cluster` of a stream, or `meta_cluster`.
import { Pill, h } from './ui.js';
import { count, serverName } from './format.js';
import { live } from './server.js';

/** What is wrong with a group; empty if nothing is. */
export function replicationTrouble(group) {
  if (!group) return '';
  if (!group.leader) return 'has no leader';
  const offline = (group.replicas ?? []).filter(one => one.offline).map(one => serverName(one.name));
  return offline.length ? `misses ${offline.join(', ')}` : '';
}

/** The leader and its followers. Only the leader knows how far each of them is. */
export function Replicas({ group: { leader, replicas = [] } = {} }) {
  const own = live.varz?.server_name;
  const followers = [...replicas, ...(!own || replicas.some(one => one.name === own) ? [] : [{ name: own }])].filter(one => one.name !== leader);
  const state = one => {
    if (one.offline) return ['bad', 'offline'];
    if (leader !== own) return ['', leader ? 'follows' : 'waits'];
    return one.current ? ['', 'current'] : ['warn', one.lag ? `${count(one.lag)} behind` : 'behind'];
  };
  return h('span', { class: 'links' },
    leader && h(Pill, { tone: 'good' }, `${serverName(leader)} leads`),
    followers.map(one => {
      const [tone, text] = state(one);
      return h(Pill, { key: one.name, tone }, `${serverName(one.name)} ${text}`);
    }));
}
