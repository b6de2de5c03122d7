// The servers of a Raft group: the field `cluster` of a stream, or the meta group.

import { Pill, h } from './ui.js';
import { count, serverName } from './format.js';

/**
 * The leader and its followers. Only the leader's own description, `leads`, says how far each of them is.
 * `brief` gives only the names of followers that are well.
 */
export function Replicas({ group: { leader, replicas = [] } = {}, leads, brief }) {
  const state = one => {
    if (one.offline) return ['bad', 'offline'];
    if (!leads) return ['', leader ? 'follows' : 'online'];
    const behind = one.lag ? `${count(one.lag)} behind` : '';
    return one.current ? ['', behind || 'current'] : ['warn', behind || 'behind'];
  };
  return h('span', { class: 'links' },
    leader && h(Pill, { tone: 'good' }, `${serverName(leader)} leads`),
    replicas.filter(one => one.name !== leader).map(one => {
      const [tone, text] = state(one);
      return h(Pill, { key: one.name, tone, title: text }, brief && !tone ? serverName(one.name) : `${serverName(one.name)} ${text}`);
    }));
}
