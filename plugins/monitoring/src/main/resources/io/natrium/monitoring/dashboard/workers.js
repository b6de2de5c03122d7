// The connections that take a consumer's messages. A consumer knows only the subjects that it delivers to, so its
// workers are found by their subscriptions.

import { Card, Table, Trouble, h } from './ui.js';
import { Scope, ownName } from './scope.js';
import { activityOf, span } from './diagnosis.js';
import { pauseFor, usePolled } from './poll.js';
import { serverName, whole } from './format.js';
import { activeConnections } from './connection-list.js';
import { describeStream } from './catalog.js';
import { live } from './server.js';
import { useSession } from './session.js';

const encoder = new TextEncoder();

/** FNV-1a, as in the server's RecentPulls. */
const digest = text => encoder.encode(text).reduce((hash, byte) => Math.imul(hash ^ byte, 0x01000193), 0x811c9dc5 | 0);

function pullsOf(subscriptions, pulls) {
  const digests = new Set(subscriptions.map(({ subject }) => digest(subject.replace(/\.[*>]$/, '.'))));
  return pulls.filter(({ inbox, prefix }) => digests.has(inbox) || digests.has(prefix));
}

/** What a connection does for the consumer; empty if it is no worker. */
function workOf({ subscriptions_list_detail: subscriptions = [] }, consumer) {
  const { deliver_subject: subject, deliver_group: group } = consumer.config;
  if (subject) return subscriptions.some(one => one.subject === subject && one.qgroup === group) ? 'subscribed' : '';
  const pulls = pullsOf(subscriptions, activityOf(consumer)?.pulls ?? []);
  if (pulls.some(one => one.waiting)) return 'waiting for messages';
  return pulls.length ? `pulled ${span(Math.min(...pulls.map(one => one.age)))} ago` : '';
}

export function Workers({ account, consumer, go }) {
  const session = useSession();
  const isKnown = Boolean(consumer.config.deliver_subject || activityOf(consumer));
  const { data, error } = usePolled(async () => {
    if (!isKnown) return undefined;
    const { connections, ...rest } = await activeConnections(account);
    // Read afterwards, so that its pulls include the inbox of a worker that takes a new one each time.
    const latest = (await describeStream(account, consumer.stream_name, { consumer: consumer.name }))?.consumers[0] ?? consumer;
    const size = connections.reduce((sum, one) => sum + 4 + one.subscriptions, 0);
    return { ...rest, size, rows: connections.map(one => ({ ...one, work: workOf(one, latest) })).filter(one => one.work) };
  }, [session.clients, isKnown], found => pauseFor(found?.size));
  const scope = [
    live.inCluster && !session.system && !session.of(account) && `Without a login, only workers on ${ownName()} are found.`,
    data?.skipped > 0 && `The ${whole(data.skipped)} least recently active connections were not searched.`,
  ].filter(Boolean).join(' ');
  const empty = consumer.num_waiting || consumer.push_bound
    ? 'A worker is attached, but its connection was not found. It may be new, in another account or on another server.'
    : 'No worker is listening. One that fetches batches may appear only while it waits.';
  return isKnown && h(Card, { title: 'Workers' },
    h(Trouble, { error }),
    data && [
      h(Scope, { text: scope, failed: data.failed, connect: false }),
      data.rows.length ? h(Table, { rows: data.rows, sort: ['cid', false], onOpen: one => go(`connections/${one.cid}/${one.serverId}`), columns: [
        { name: 'cid', title: 'Connection', show: one => h('b', {}, one.name || one.mqtt_client || `#${one.cid}`) },
        { name: 'authorized_user', title: 'User', wide: true },
        live.inCluster && { name: 'server', title: 'Server', show: one => serverName(one.server) },
        { title: 'Address', wide: true, show: one => `${one.ip}:${one.port}` },
        { name: 'work', title: 'State' }] }) : h('p', { class: 'hint' }, empty),
    ]);
}
