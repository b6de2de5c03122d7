// The other servers of the cluster, as far as a login may ask them.

import { live } from './server.js';

const FRESH_MILLIS = 5000;
const found = new WeakMap();

/**
 * The servers that answer a login, as {server, statsz}. Only the system account gets `statsz`; any account may ask for
 * its own connections, and each answer names its server.
 */
export async function answering(client) {
  const servers = await discover(client);
  const gone = new Set(missing().map(one => one.name));
  return servers.filter(({ server }) => !gone.has(server.name));
}

function discover(client) {
  const remotes = live.varz.remotes ?? 0;
  const known = found.get(client);
  if (known && known.remotes === remotes && Date.now() - known.at < FRESH_MILLIS) return known.servers;
  const [subject, body] = client.accountId === live.varz.system_account
    ? ['$SYS.REQ.SERVER.PING', ''] : ['$SYS.REQ.ACCOUNT.PING.CONNZ', '{"limit":1}'];
  // The number of servers behind gateways is not known, so they get some time.
  const servers = client.gather(subject, body, remotes + 1, live.varz.gateway?.name ? 400 : 0)
    .then(answers => answers.map(answer => answer.json()).filter(one => one.server).sort((a, b) => a.server.name.localeCompare(b.server.name)));
  found.set(client, { at: Date.now(), remotes, servers });
  return servers;
}

/** Sends a request to a service of a server; throws its error. */
export async function ask(client, subject, options) {
  const answer = (await client.request(subject, JSON.stringify(options))).json();
  if (answer.error) throw new Error(answer.error.description);
  return answer.data;
}

export const askServer = (system, id, name, options) => ask(system, `$SYS.REQ.SERVER.${id}.${name}`, options);

/** The servers that JetStream expects, or that had a route within the last hour, and are gone: {name, seen}. */
export function missing() {
  const gone = new Map((live.varz?.jetstream?.meta?.replicas ?? []).filter(one => one.offline).map(({ name }) => [name, { name }]));
  for (const { name, connected, last_seen: seen } of live.peers) {
    if (connected) gone.delete(name);
    else gone.set(name, { name, seen });
  }
  return [...gone.values()];
}
