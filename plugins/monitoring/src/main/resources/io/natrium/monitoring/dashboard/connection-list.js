// Finds connections wherever the logins can see them: all of this server, all of every server for the system account,
// and those of a user's own account on the others.

import { answering, ask, askServer } from './servers.js';
import { live, read } from './server.js';
import { mergedPage } from './paging.js';
import { session } from './session.js';

const PART = 1024;
const SCAN_FRESH_MILLIS = 15_000;

/** Each order of CONNZ with its title, and the value by which it puts the lowest first. */
export const ORDERS = {
  msgs_to: ['most messages out', one => -one.out_msgs],
  msgs_from: ['most messages in', one => -one.in_msgs],
  bytes_to: ['most bytes out', one => -one.out_bytes],
  pending: ['most pending', one => -one.pending_bytes],
  subs: ['most subscriptions', one => -one.subscriptions],
  idle: ['longest idle', one => Date.parse(one.last_activity)],
  cid: ['oldest', one => Date.parse(one.start)],
};

const own = () => ({
  key: live.varz.server_id, id: live.varz.server_id, name: live.varz.server_name,
  connz: ({ state, subscriptions_detail: detail, ...options }) => read('connz', { ...options, state: state && 'closed', subs: detail && 'detail' }),
  search: options => read('connsearchz', options),
});

const forSystem = (system, { id, name }) => ({
  key: id, id, name,
  connz: options => askServer(system, id, 'CONNZ', options),
  search: options => askServer(system, id, 'CONNSEARCHZ', options),
});

const forUser = (client, { id, name }) => ({
  key: `${id} ${client.accountId}`, id, name, account: client.accountId,
  connz: options => ask(client, '$SYS.REQ.ACCOUNT.PING.CONNZ', { ...options, server_name: name, exact_match: true }),
});

/** The ways to ask for connections; `failed` gets the errors of logins that may not. */
async function reachable(failed) {
  const { system } = session;
  const others = await Promise.all((!live.inCluster ? [] : system ? [system] : session.users).map(async client => {
    const servers = await answering(client).catch(error => (failed.push(error.message), []));
    return servers.filter(({ server }) => server.id !== live.varz.server_id).map(({ server }) => (system ? forSystem : forUser)(client, server));
  }));
  return [own(), ...others.flat()];
}

const matches = (one, text) => String(one.cid) === text
  || [one.name, one.mqtt_client, one.account, one.name_tag, one.authorized_user, one.lang, `${one.ip}:${one.port}`].some(field => field?.toLowerCase().includes(text));

let scans = new Map();

/** All connections of a server that cannot search for this login. They are kept while the user types. */
function scan(server, closed) {
  scans = new Map([...scans].filter(([, { at }]) => Date.now() - at < SCAN_FRESH_MILLIS));
  const key = `${server.key} ${closed} ${session.ended}`;
  const readAll = async () => {
    const connections = [];
    let part;
    do {
      part = await server.connz({ auth: true, state: closed ? 1 : 0, offset: connections.length, limit: PART });
      connections.push(...part.connections ?? []);
    } while (part.connections?.length && connections.length < part.total);
    return { now: part.now, connections };
  };
  if (!scans.has(key)) scans.set(key, { at: Date.now(), all: readAll() });
  return scans.get(key).all;
}

async function search(server, { search: text, closed }, offset, limit) {
  // A server has no CONNSEARCHZ unless it serves monitoring.
  const found = await server.search?.({ search: text, closed, offset, limit }).catch(error => (error.noResponders ? null : Promise.reject(error)));
  if (found) return found;
  const { now, connections } = await scan(server, closed);
  const all = connections.filter(one => matches(one, text));
  return { now, total: all.length, connections: all.slice(offset, offset + limit) };
}

/** A page of connections. Those that a search finds come oldest first. */
export async function listConnections(query, offsets, limit) {
  const failed = [];
  const sort = query.closed ? 'stop' : query.order;
  const sources = (await reachable(failed)).map(server => ({
    ...server,
    async fetch(offset) {
      const page = await (query.search ? search(server, query, offset, limit) : server.connz({ auth: true, state: query.closed ? 1 : 0, sort, offset, limit }));
      const rows = (page.connections ?? []).map(one => ({ ...one, key: `${server.id} ${one.cid}`, serverId: server.id, server: server.name, now: Date.parse(page.now) }));
      return { rows, total: page.total };
    },
  }));
  const value = query.search ? ORDERS.cid[1] : query.closed ? one => -Date.parse(one.stop) : ORDERS[sort][1];
  const page = await mergedPage(sources, offsets, limit, (a, b) => value(a) - value(b));
  return { ...page, failed: [...failed, ...page.failed] };
}

/** The connections of an account that were active last on each server, with their subscriptions. */
export async function activeConnections(account) {
  const found = { connections: [], skipped: 0, failed: [] };
  const servers = (await reachable(found.failed)).filter(server => (server.account ?? account) === account);
  await Promise.all(servers.map(async server => {
    try {
      const page = await server.connz({ auth: true, acc: account, sort: 'last', limit: PART, subscriptions_detail: true });
      found.connections.push(...(page.connections ?? []).map(one => ({ ...one, key: `${server.id} ${one.cid}`, serverId: server.id, server: server.name })));
      found.skipped += page.total - page.num_connections;
    } catch (error) {
      found.failed.push(`${server.name}: ${error.message}`);
    }
  }));
  return found;
}

/** One open connection with its subscriptions, or null. */
export async function describeConnection(serverId, cid) {
  const servers = serverId === live.varz.server_id ? [own()] : (await reachable([])).filter(server => server.id === serverId);
  if (!servers.length) throw new Error('Its server is gone, or this login cannot ask it.');
  for (const server of servers) {
    const [one] = (await server.connz({ auth: true, cid, subscriptions_detail: true })).connections ?? [];
    if (one) return { ...one, server: server.name };
  }
  return null;
}
