// Says what a page does not show, and which login would see more.

import { Icon, h } from './ui.js';
import { plural, serverName, whole } from './format.js';
import { live } from './server.js';
import { missing } from './servers.js';
import { session } from './session.js';

/** `failed` has the errors of servers that did not answer. */
export function Scope({ text, failed = [], connect = true }) {
  const gone = missing().map(one => serverName(one.name));
  const sentences = [text, gone.length && `Missing from the cluster: ${gone.join(', ')}.`, ...failed.map(error => `Not included: ${error}`)].filter(Boolean);
  return sentences.length > 0 && h('p', { class: 'scope', role: 'note' }, h(Icon, { name: 'info' }), h('span', {}, sentences.join(' ')),
    text && connect && h('button', { onClick: () => session.begin() }, session.clients.length ? 'Add a login' : 'Log in'));
}

export const ownName = () => serverName(live.varz.server_name);

/** What the logins of accounts add to this server's view, and who sees the rest. */
export function beyondThisServer(things) {
  const accounts = session.users.map(client => client.account).join(', ');
  if (accounts) return `The ${things} of ${accounts} come from all servers; a system user sees those of every account.`;
  return session.system ? '' : `A user sees the ${things} of its account on all servers, and a system user those of every account.`;
}

/** What a page of streams leaves out. */
export function streamScope(page) {
  if (!live.inCluster || page.everywhere) return '';
  if (!live.hasJetStream) return `${ownName()} has no JetStream. ${beyondThisServer('streams')}`;
  const held = `${ownName()} holds ${whole(page.known - page.elsewhere)} of ${plural(page.known, 'stream')}`;
  return `${held}, sorts by its own figures, and knows lag and problems only where it leads. ${beyondThisServer('figures')}`;
}

/** What the page of one stream or consumer leaves out. */
export function OneStreamScope({ stream }) {
  const known = stream.state ? `This is a follower's view. Only the leader knows why consumers wait and how far replicas are.` : 'No replica that this page can ask has the stream, so only its settings are known.';
  const text = !stream.leads && known;
  return (text || stream.refusal) && h(Scope, { text, failed: stream.refusal ? [stream.refusal] : [], connect: !session.system && !session.of(stream.account) });
}
