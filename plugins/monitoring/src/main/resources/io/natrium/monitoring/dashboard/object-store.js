// Object buckets as the clients store them: chunks on $O.bucket.C.nuid, then a description on $O.bucket.M.name.

import { fromBase64, getMessage, header, scan } from './stored.js';
import { bytes, serverTime } from './format.js';
import { join } from './nats.js';
import { textOf } from './binary.js';

const CHUNK = 128 * 1024;
const IN_FLIGHT = 8;
/** The browser holds the whole object, to compute its digest. */
const MAX_SIZE = 512 << 20;
const MAX_NAMES = 200_000;
const BATCH_BYTES = 8 << 20;
const WRONG_LAST_SEQUENCE = 10071;
const UPLOAD = 'natrium-upload';

const base64 = data => btoa(String.fromCharCode(...data));
const forUrls = text => text.replaceAll('+', '-').replaceAll('/', '_');
const standard = text => text.replaceAll('-', '+').replaceAll('_', '/');

export const tokenOf = name => forUrls(base64(new TextEncoder().encode(name)));

/** The JavaScript client encodes names in Latin-1, the others in UTF-8. */
export function nameOf(token) {
  try {
    return textOf(fromBase64(standard(token))) ?? atob(standard(token));
  } catch {
    return token; // not written by a client of object buckets
  }
}

/** Keeps the token's alphabet: the Java client uses the standard one, the others that for URLs. */
export function versionToken(token, suffix) {
  const longer = btoa(`${atob(standard(token))}@${suffix}`);
  return /[+/]/.test(token) ? longer : forUrls(longer);
}

const describing = (bucket, token) => `$O.${bucket.name}.M.${token}`;
const chunksOf = (bucket, nuid) => `$O.${bucket.name}.C.${nuid}`;
const digestOf = async data => 'SHA-256=' + forUrls(base64(new Uint8Array(await crypto.subtle.digest('SHA-256', data))));

function requireSize(size) {
  if (size > MAX_SIZE) throw new Error(`The dashboard transfers up to ${bytes(MAX_SIZE)}. Use the nats CLI for larger objects.`);
}

/** All names, sorted, as {key, name}. The server has them in base64 only, so it cannot search or sort them. */
export async function listObjects(bucket) {
  const prefix = describing(bucket, '');
  let tokens = [];
  let total = 1;
  while (tokens.length < Math.min(total, MAX_NAMES)) {
    const info = await bucket.client.api('STREAM.INFO.' + bucket.stream, { subjects_filter: prefix + '>', offset: tokens.length });
    const page = Object.keys(info.state.subjects ?? {});
    tokens = tokens.concat(page.map(subject => subject.slice(prefix.length)));
    total = page.length ? info.total : tokens.length;
  }
  return { total, objects: tokens.map(key => ({ key, name: nameOf(key) })).sort((a, b) => (a.name < b.name ? -1 : 1)) };
}

/** The description of an object, or null. */
export async function describeObject(bucket, token) {
  const message = await getMessage(bucket.client, bucket.stream, { last_by_subj: describing(bucket, token) });
  if (!message) return null;
  const info = message.json();
  // A purge of "C.>" or "C.*" would remove the chunks of all objects.
  if (!/^[\w-]*$/.test(info?.nuid ?? '')) throw new Error(`The description of ${nameOf(token)} is invalid.`);
  return { ...info, mtime: message.time, seq: message.seq };
}

/** The versions of an object, newest first. */
export async function listVersions(bucket, token) {
  const lines = (await describeObject(bucket, versionToken(token, 'versions')))?.headers?.Version;
  return (Array.isArray(lines) ? lines : []).map(line => /^(\S+) version=(\d+) size=(\d+) (\w+)/.exec(line)).filter(Boolean)
    .map(([, time, key, size, state]) => ({ key, time, size: Number(size), current: state === 'current' })).reverse();
}

/** Direct gets send bytes as they are. The leader gives what a user may not get that way, or what a replica lacks. */
async function readChunks(bucket, { nuid, chunks: total }, { signal, progress }) {
  const { client, stream } = bucket;
  const subject = chunksOf(bucket, nuid);
  const chunks = [];
  let [next, size] = [1, 0];
  const add = (seq, { payload }) => {
    chunks.push(payload);
    next = seq + 1;
    size += payload.length;
  };
  for (let part; chunks.length < total && part?.length !== 0;) {
    signal.throwIfAborted();
    part = await client.batch(stream, { seq: next, next_by_subj: subject, batch: total - chunks.length, max_bytes: BATCH_BYTES }).catch(() => []);
    part.forEach(chunk => add(Number(header(chunk, 'Nats-Sequence')), chunk));
    progress(size);
  }
  if (chunks.length === total) return chunks;
  for await (const chunk of scan(client, stream, subject, { first: next, last: Number.MAX_SAFE_INTEGER }, signal)) {
    add(chunk.seq, chunk);
    progress(size);
    if (chunks.length === total) break;
  }
  return chunks;
}

/** The content of an object, checked against its size and, where the browser can compute it, its digest. `transfer` is {signal, progress}. */
export async function readObject(bucket, token, transfer, followsLinks = true) {
  const info = await describeObject(bucket, token);
  if (!info || info.deleted) throw new Error(`There is no object ${nameOf(token)}.`);
  const link = info.options?.link;
  if (link) {
    if (!link.name || !followsLinks) throw new Error(`This is a link to the bucket ${link.bucket}.`);
    return readObject(link.bucket === bucket.name ? bucket : { ...bucket, name: link.bucket, stream: 'OBJ_' + link.bucket }, tokenOf(link.name), transfer, false);
  }
  requireSize(info.size);
  const chunks = info.size ? await readChunks(bucket, info, { ...transfer, progress: done => transfer.progress(done, info.size) }) : [];
  const bare = digest => forUrls(String(digest).slice('SHA-256='.length)).replace(/=+$/, '');
  // The browser computes the digest on another thread, while this one hands the chunks over.
  const digest = crypto.subtle && info.digest && digestOf(join(chunks));
  const content = new Blob(chunks);
  if (content.size !== (info.size ?? 0) || (digest && bare(await digest) !== bare(info.digest))) {
    throw new Error(`${nameOf(token)} does not match its size or digest. It is damaged, or was replaced meanwhile.`);
  }
  return content;
}

/** Stores a description. `seen` is the one that must still be the last: null for none, undefined for any. */
async function describe(bucket, token, info, seen) {
  const conflict = Object.assign(new Error(`Nothing was done: ${nameOf(token)} was changed meanwhile.`), { isDefinite: true });
  const headers = [['Nats-Rollup', 'sub']];
  if (seen !== undefined) {
    // A bucket that was created again repeats sequences.
    if ((await describeObject(bucket, token))?.mtime !== seen?.mtime) throw conflict;
    headers.push(['Nats-Expected-Last-Subject-Sequence', seen?.seq ?? 0]);
  }
  await bucket.client.store(describing(bucket, token), JSON.stringify({ ...info, seq: undefined, bucket: bucket.name, name: nameOf(token) }), headers)
    .catch(error => Promise.reject(error.code === WRONG_LAST_SEQUENCE ? conflict : error));
}

/** In a bucket with versions, the server keeps the chunks that a version needs. */
const purgeChunks = (bucket, nuid) => nuid && bucket.client.api('STREAM.PURGE.' + bucket.stream, { filter: chunksOf(bucket, nuid) });

// The browser notes each upload that has no description yet, and its page holds a lock of the same name.
const uploadsOf = bucket => `${UPLOAD} ${bucket.client.accountId} ${bucket.stream} `;

/** Removes the chunks of this browser's uploads whose pages were closed or reloaded, and returns how many uploads those were. */
export async function removeAbandoned(bucket) {
  const keys = Object.keys(localStorage).filter(key => key.startsWith(uploadsOf(bucket)));
  const removed = await Promise.all(keys.map(key => navigator.locks.request(key, { ifAvailable: true }, async lock => {
    if (!lock || !localStorage.getItem(key)) return false;
    await purgeChunks(bucket, key.split(' ').at(-1));
    localStorage.removeItem(key);
    return true;
  })));
  return removed.filter(Boolean).length;
}

async function storeChunks(bucket, nuid, data, size, { signal, progress }) {
  for (let first = 0; first < data.length; first += IN_FLIGHT * size) {
    signal.throwIfAborted();
    progress(first, data.length);
    const end = Math.min(data.length, first + IN_FLIGHT * size);
    // All are answered before a failure is thrown, so that none arrives behind the purge.
    const results = await Promise.allSettled(Array.from({ length: Math.ceil((end - first) / size) }, (_, i) =>
      bucket.client.store(chunksOf(bucket, nuid), data.subarray(first + i * size, first + (i + 1) * size))));
    for (const { reason } of results) if (reason) throw reason;
  }
  signal.throwIfAborted();
}

/** Stores a Blob in place of `former`, a description or null, whose own description, headers and metadata stay. */
export async function putObject(bucket, token, content, former, transfer) {
  if (!crypto.subtle) throw new Error('The browser computes the digest of an object only on https or localhost.');
  requireSize(content.size);
  const data = new Uint8Array(await content.arrayBuffer());
  const size = Math.min(CHUNK, bucket.client.info.max_payload);
  const nuid = crypto.randomUUID().replaceAll('-', '').slice(0, 22);
  const { description, headers, metadata } = former && !former.deleted ? former : {};
  const info = {
    description, headers, metadata, nuid, size: data.length, chunks: Math.ceil(data.length / size), digest: await digestOf(data),
    mtime: new Date(serverTime()).toISOString(), options: { max_chunk_size: size },
  };
  const key = uploadsOf(bucket) + nuid;
  await navigator.locks.request(key, async () => {
    localStorage.setItem(key, 'open');
    try {
      await storeChunks(bucket, nuid, data, size, transfer);
      localStorage.removeItem(key);
      await describe(bucket, token, info, former);
    } catch (error) {
      // A description without a definite answer may have been stored, and then needs its chunks.
      if (error.isDefinite) localStorage.setItem(key, 'open');
      if (!localStorage.getItem(key)) throw error;
      try {
        if (info.chunks) await purgeChunks(bucket, nuid);
        localStorage.removeItem(key);
      } catch (failure) {
        throw new Error(`${error.message} Its chunks stay: ${failure.message}`, { cause: failure });
      }
      throw error;
    }
  });
  if (former && !former.deleted) await purgeChunks(bucket, former.nuid);
}

export const restoreVersion = (bucket, token, number) =>
  putObject(bucket, versionToken(token, `restore=${number}`), new Blob(), undefined, { signal: new AbortController().signal });

/** Deletes an object whose description the user has seen, or without one a version. */
export async function deleteObject(bucket, token, seen) {
  const info = seen ?? await describeObject(bucket, token);
  if (!info) throw new Error(`There is no object ${nameOf(token)}.`);
  await describe(bucket, token, { ...info, deleted: true, size: 0, chunks: 0, digest: '' }, seen);
  await purgeChunks(bucket, info.nuid);
}
