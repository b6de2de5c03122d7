// Finds streams and consumers wherever the logins can see them: in this server's STREAMZ, in that of every server for
// the system account, and through the JetStream API for a user's own account.

import { answering, askServer, missing } from './servers.js';
import { live, read } from './server.js';
import { mergedPage, sum } from './paging.js';
import { consumerProblem, lacksQuorum } from './diagnosis.js';
import { ApiError } from './nats.js';
import { session } from './session.js';

export const CONSUMER_PAGE = 100;

const STREAM_NOT_FOUND = 10059;
const CONSUMER_NOT_FOUND = 10014;
const NAMES_FRESH_MILLIS = 15_000;
const LIST_PATIENCE = 2000;

export const pathOf = (view, ...parts) => [view, ...parts.map(encodeURIComponent)].join('/');
export const isBucket = name => /^(KV|OBJ)_/.test(name);

/** Until the next election, a follower names a leader that has gone. */
function groupOf({ cluster: group, leads }) {
  const isGone = !leads && missing().some(one => one.name === group?.leader);
  return isGone ? { ...group, leader: undefined, replicas: [...group.replicas ?? [], { name: group.leader, offline: true }] } : group;
}

const keyed = (row, now) => ({ ...row, cluster: groupOf(row), key: pathOf('streams', row.account, row.name), now: Date.parse(now) });
const order = (a, b) => (a < b ? -1 : a > b ? 1 : 0);
const byRank = (a, b) => (b.rank ?? 0) - (a.rank ?? 0) || order(a.name, b.name) || order(a.account, b.account);
const withRows = page => ({ ...page, rows: page.streams.map(row => keyed(row, page.now)) });

const localSource = options => ({
  key: 'local', name: live.varz.server_name,
  fetch: (offset, limit) => read('streamz', { ...options, offset, limit }).then(withRows),
});

async function systemSources(options) {
  const { system } = session;
  return (await answering(system)).filter(({ server }) => server.jetstream).map(({ server }) => ({
    key: server.id, name: server.name,
    fetch: (offset, limit) => askServer(system, server.id, 'STREAMZ', { ...options, once: true, offset, limit }).then(withRows),
  }));
}

const knownNames = new WeakMap();

/** The names of all streams of a login's account. */
export async function streamNames(client) {
  if (Date.now() - knownNames.get(client)?.at < NAMES_FRESH_MILLIS) return knownNames.get(client).names;
  const names = [];
  for (let page; !page || (page.streams?.length && names.length < page.total);) {
    page = await client.api('STREAM.NAMES', { offset: names.length });
    names.push(...page.streams ?? []);
  }
  knownNames.set(client, { at: Date.now(), names });
  return names;
}

/** Throws unless a stream or consumer is still the one that the page has shown, and gives its info. */
export async function requireSame(client, { stream_name: stream, name, created }) {
  const info = await client.api(stream ? `CONSUMER.INFO.${stream}.${name}` : 'STREAM.INFO.' + name);
  if (info.created !== created) throw new Error(`Nothing was done: ${name} was deleted and created again meanwhile.`);
  return info;
}

export const forgetNames = client => knownNames.delete(client);

/** For a server without JetStream, which knows no stream. */
const namesSource = (client, { search = '', buckets }) => ({
  key: client.accountId, name: client.account,
  async fetch(offset, limit) {
    const names = (await streamNames(client)).filter(name => name.toLowerCase().includes(search) && (!buckets || isBucket(name)));
    const rows = names.slice(offset, offset + limit).map(name => keyed({ account: client.accountId, account_name: client.account, name, config: {}, consumers: [] }));
    return { rows, total: names.length };
  },
});

/** Asks the API for an info with the server's verdicts. nats-server ignores the headers. */
async function withVerdicts(client, what, body, patience) {
  const headers = [['Natrium-Symptoms', 'true'], ['Natrium-Delay', 'true'], ['Natrium-Activity', what.startsWith('CONSUMER.INFO')]];
  const answer = (await client.request('$JS.API.' + what, JSON.stringify(body), { patience, headers })).json();
  if (answer.error) throw new ApiError(answer.error);
  return answer;
}

/** A stream as its leader describes it to a user. Only STREAMZ has the age of a standby, so that is kept from `local`. */
async function throughApi(client, name, { consumer, offset = 0, patience, local } = {}) {
  const info = await withVerdicts(client, 'STREAM.INFO.' + name, {}, patience);
  const row = keyed({ ...info, account: client.accountId, account_name: client.account, name, leads: true, consumers: [], standby: local?.standby }, info.ts);
  row.symptoms?.unshift(...local?.symptoms?.filter(({ kind }) => kind === 'standby_stale') ?? []);
  try {
    if (consumer) row.consumers = [await withVerdicts(client, `CONSUMER.INFO.${name}.${consumer}`, {})];
    else if (info.state.consumer_count) row.consumers = (await withVerdicts(client, 'CONSUMER.LIST.' + name, { offset }, patience)).consumers ?? [];
  } catch (error) {
    if (error.code !== CONSUMER_NOT_FOUND) row.refusal = error.message;
  }
  return row;
}

/** The same as a row of a list, which has only the consumers that need attention. */
export async function listedThroughApi(client, name, local) {
  const row = await throughApi(client, name, { patience: LIST_PATIENCE, local });
  const troubled = row.consumers.filter(one => consumerProblem(one, row));
  const deadLetters = new Set(row.consumers.map(deadLetterStream).filter(Boolean));
  return { ...row, lag: Math.max(0, ...row.consumers.map(one => one.num_pending)), consumers: troubled, troubled_consumers: troubled.length, deadLetters };
}

export const deadLetterStream = consumer => consumer.config?.metadata?.['natrium.dead_letter'];

function completed(row) {
  const client = session.of(row.account);
  return row.leads || !client || lacksQuorum(row) ? row : listedThroughApi(client, row.name, row).catch(error => ({ ...row, refusal: error.message }));
}

/** A page of streams. Options: search, buckets, sort, as in STREAMZ. */
export async function listStreams(options, offsets, limit) {
  const failed = [];
  let sources = [];
  if (live.inCluster && session.system) sources = await systemSources(options).catch(error => (failed.push(error.message), []));
  const everywhere = sources.length > 0;
  if (!everywhere && live.hasJetStream) sources = [localSource(options)];
  else if (!everywhere && options.sort !== 'attention') sources = session.users.map(client => namesSource(client, options));
  const page = await mergedPage(sources, offsets, limit, byRank);
  return {
    ...page, everywhere, failed: [...failed, ...page.failed], known: sum(page.answers, 'known'),
    elsewhere: everywhere ? 0 : sum(page.answers, 'elsewhere'), rows: await Promise.all(page.rows.map(completed)),
  };
}

/**
 * One stream with a page of its consumers, or with one of them; null if there is none. `leads` says that its leader
 * has described it, and `state` is missing if no replica has.
 */
export async function describeStream(account, name, { consumer, offset = 0 } = {}) {
  const options = { account, stream: name, consumer };
  const fetchFrom = async source => (await source.fetch(offset, CONSUMER_PAGE)).rows[0];
  const local = live.hasJetStream ? await fetchFrom(localSource(options)) : undefined;
  if (local?.leads || (live.hasJetStream && !live.inCluster)) return local ?? null;
  let failure;
  const client = session.of(account);
  if (client && client !== session.system && !(local && lacksQuorum(local))) {
    try {
      const row = await throughApi(client, name, { consumer, offset, local });
      return { ...row, consumers: row.consumers.slice(0, CONSUMER_PAGE) };
    } catch (error) {
      if (error.code === STREAM_NOT_FOUND) return null;
      failure = error;
    }
  }
  if (session.system) {
    const answers = await Promise.allSettled((await systemSources(options).catch(() => [])).map(fetchFrom));
    const row = answers.find(one => one.value)?.value;
    if (row) return row;
  }
  if (!local && failure) throw failure;
  if (!local && !live.hasJetStream && !session.system) throw new Error('This server has no JetStream. Connect to see the streams of other servers.');
  return local ? { ...local, refusal: failure?.message } : null;
}
