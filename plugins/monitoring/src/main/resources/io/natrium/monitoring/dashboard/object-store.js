// Object buckets as the clients store them: chunks on $O.bucket.C.nuid, then a description on $O.bucket.M.name.

import { fromBase64, getMessage, readForward } from './stored.js';
import { bytes } from './format.js';
import { textOf } from './binary.js';

const CHUNK = 128 * 1024;
const IN_FLIGHT = 8;
/** The browser holds the whole object, to compute its digest. */
const MAX_SIZE = 512 << 20;
const MAX_NAMES = 200_000;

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
  return { ...info, mtime: message.time };
}

/** The versions of an object, newest first. */
export async function listVersions(bucket, token) {
  const lines = (await describeObject(bucket, versionToken(token, 'versions')))?.headers?.Version;
  return (Array.isArray(lines) ? lines : []).map(line => /^(\S+) version=(\d+) size=(\d+) (\w+)/.exec(line)).filter(Boolean)
    .map(([, time, key, size, state]) => ({ key, time, size: Number(size), current: state === 'current' })).reverse();
}

/** The content of an object, checked against its size and, where the browser can compute it, its digest. */
export async function readObject(bucket, token, followsLinks = true) {
  const info = await describeObject(bucket, token);
  if (!info || info.deleted) throw new Error(`There is no object ${nameOf(token)}.`);
  const link = info.options?.link;
  if (link) {
    if (!link.name || !followsLinks) throw new Error(`This is a link to the bucket ${link.bucket}.`);
    return readObject(link.bucket === bucket.name ? bucket : { ...bucket, name: link.bucket, stream: 'OBJ_' + link.bucket }, tokenOf(link.name), false);
  }
  requireSize(info.size);
  const chunks = info.size ? await readForward(bucket.client, bucket.stream, chunksOf(bucket, info.nuid), 1, info.chunks) : [];
  const content = new Blob(chunks.map(chunk => chunk.payload));
  const bare = digest => forUrls(String(digest).slice('SHA-256='.length)).replace(/=+$/, '');
  if (content.size !== (info.size ?? 0) || (crypto.subtle && info.digest && bare(await digestOf(await content.arrayBuffer())) !== bare(info.digest))) {
    throw new Error(`${nameOf(token)} does not match its size or digest. It is damaged, or was replaced meanwhile.`);
  }
  return content;
}

const describe = (bucket, token, info) =>
  bucket.client.store(describing(bucket, token), JSON.stringify({ ...info, bucket: bucket.name, name: nameOf(token) }), [['Nats-Rollup', 'sub']]);

/** In a bucket with versions, the server keeps the chunks that a version needs. */
const purgeChunks = (bucket, nuid) => nuid && bucket.client.api('STREAM.PURGE.' + bucket.stream, { filter: chunksOf(bucket, nuid) });

/** Stores a Blob. `former` is the description of the object that it replaces. */
export async function putObject(bucket, token, content, former) {
  if (!crypto.subtle) throw new Error('The browser computes the digest of an object only on https or localhost.');
  requireSize(content.size);
  const data = new Uint8Array(await content.arrayBuffer());
  const size = Math.min(CHUNK, bucket.client.info.max_payload);
  const chunks = Math.ceil(data.length / size);
  const nuid = crypto.randomUUID().replaceAll('-', '').slice(0, 22);
  const info = { nuid, size: data.length, chunks, digest: await digestOf(data), mtime: new Date().toISOString(), options: { max_chunk_size: size } };
  let described = false;
  try {
    for (let first = 0; first < chunks; first += IN_FLIGHT) {
      await Promise.all(Array.from({ length: Math.min(IN_FLIGHT, chunks - first) }, (_, i) =>
        bucket.client.store(chunksOf(bucket, nuid), data.subarray((first + i) * size, (first + i + 1) * size))));
    }
    described = true;
    await describe(bucket, token, info);
  } catch (error) {
    // A description without a definite answer may have been stored, and then needs its chunks.
    if (chunks && (!described || error.isDefinite)) await purgeChunks(bucket, nuid).catch(failure => (error.message += ` Its chunks stay: ${failure.message}`));
    throw error;
  }
  if (former && !former.deleted) await purgeChunks(bucket, former.nuid);
}

export const restoreVersion = (bucket, token, number) => putObject(bucket, versionToken(token, `restore=${number}`), new Blob());

export async function deleteObject(bucket, token) {
  const info = await describeObject(bucket, token);
  if (!info) throw new Error(`There is no object ${nameOf(token)}.`);
  await describe(bucket, token, { ...info, deleted: true, size: 0, chunks: 0, digest: '' });
  await purgeChunks(bucket, info.nuid);
}
