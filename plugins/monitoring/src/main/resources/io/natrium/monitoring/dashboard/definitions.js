// The definitions of streams and consumers: how they are read from the server and from files, and written to files.
// An account's file is {"streams": [{"config": …, "consumers": […]}]}, without the streams of MQTT.
// A definition is {stream, consumer, config}, and that of a stream has no `consumer`.

import { decode, encode, indent, isObject } from './json.js';
import { forgetNames, streamNames } from './catalog.js';
import { download } from './payload.js';
import { forApi } from './units.js';
import { serverTime } from './format.js';

const MAX_FILE_MB = 32;
const MAX_DEFINITIONS = 50_000;
const NOT_FOUND = [10059, 10014];
const NAME = /^[^ \t\r\n\f.*>/\\]{1,255}$/;
const CONSUMER_FIELDS = ['durable_name', 'ack_policy', 'deliver_policy', 'filter_subject', 'filter_subjects', 'ack_wait', 'deliver_subject'];

export const isServersKey = key => key.startsWith('_nats.') || key === 'natrium.waits_for';
export const titleOf = ({ stream, consumer }) => (consumer ? `${stream} › ${consumer}` : stream);

/** Without what the server writes into a configuration, and without a pause that is over. */
export function portable(config) {
  if (!isObject(config.metadata ?? {})) throw new Error('metadata must be a JSON object.');
  const own = Object.entries(config.metadata ?? {}).filter(([key]) => !isServersKey(key));
  return { ...config, pause_until: Date.parse(config.pause_until) > serverTime() ? config.pause_until : undefined, metadata: own.length ? Object.fromEntries(own) : undefined };
}

export const saveJson = (name, value) => download(name + '.json', indent(encode(value)) + '\n');

/** The configuration in force; null if there is none. */
export async function currentConfig(client, { stream, consumer }) {
  try {
    return decode(await client.apiText(consumer ? `CONSUMER.INFO.${stream}.${consumer}` : 'STREAM.INFO.' + stream)).config;
  } catch (error) {
    if (NOT_FOUND.includes(error.code)) return null;
    throw error;
  }
}

async function durableConsumers(client, stream) {
  const configs = [];
  for (let page; !page || configs.length < page.total;) {
    page = decode(await client.apiText('CONSUMER.LIST.' + stream, { offset: configs.length }));
    const consumers = page.consumers ?? [];
    if (page.missing?.length || (!consumers.length && configs.length < page.total)) throw new Error('some of its consumers do not answer');
    configs.push(...consumers.map(one => one.config));
  }
  return configs.filter(config => config.durable_name).map(portable);
}

/** The streams of an account with their durable consumers, and in `failed` why others are left out. */
export async function collect(client, progress, signal) {
  forgetNames(client);
  const names = (await streamNames(client)).filter(name => !name.startsWith('$MQTT_')); // the server makes those
  const streams = [];
  const failed = [];
  for (const [i, stream] of names.entries()) {
    signal.throwIfAborted();
    progress({ done: i, total: names.length });
    try {
      const config = await currentConfig(client, { stream });
      if (config) streams.push({ config: portable(config), consumers: await durableConsumers(client, stream) });
    } catch (error) {
      failed.push(`${stream}: ${error.message}`);
    }
  }
  return { streams, failed };
}

function named(what, name) {
  if (typeof name !== 'string' || !NAME.test(name)) throw new Error(name ? `${encode(name)} is not a valid name of a ${what}.` : `A ${what} has no name.`);
  return name;
}

function define(names, config) {
  try {
    return { ...names, config: portable(forApi(config)) };
  } catch (error) {
    throw new Error(`${titleOf(names)}: ${error.message}`, { cause: error });
  }
}

function consumerIn(value, stream) {
  const config = value?.config ?? value;
  const consumer = named('consumer', config?.durable_name || config?.name);
  if (!value.stream_name && !stream) throw new Error(`The file does not say which stream the consumer ${consumer} belongs to. Enter it under Stream.`);
  return define({ stream: named('stream', value.stream_name || stream), consumer }, config);
}

function definitionsIn(value, defaultStream) {
  const list = value?.streams ?? value;
  if (Array.isArray(list)) return list.flatMap(one => definitionsIn(one, defaultStream));
  if (!isObject(value)) throw new Error('This is not the definition of a stream or consumer.');
  const { consumers = [], ...rest } = value;
  const config = value.config ?? rest;
  if (value.stream_name || CONSUMER_FIELDS.some(field => config[field])) return [consumerIn(value, defaultStream)];
  const stream = named('stream', config.name);
  if (!Array.isArray(consumers)) throw new Error(`${stream}: consumers must be a list.`);
  return [define({ stream }, config), ...consumers.map(one => consumerIn(one, stream))];
}

/** Unlike file.text(), FileReader honours a byte order mark, such as that of Windows PowerShell's UTF-16. */
async function textIn(file) {
  if (file.size > MAX_FILE_MB * 2 ** 20) throw new Error(`It is larger than ${MAX_FILE_MB} MB.`);
  const reader = new FileReader();
  await new Promise(resolve => {
    reader.onloadend = resolve;
    reader.readAsText(file, 'utf-8');
  });
  if (reader.error) throw reader.error;
  const misread = reader.result.split('\n').findIndex(line => line.includes('\ufffd'));
  if (misread >= 0) throw new Error(`Line ${misread + 1} is not text in UTF-8 or UTF-16. Save the file as UTF-8.`);
  return reader.result;
}

/** The definitions in some files, each behind those that it may need: streams, then mirrors and sourcing streams, then consumers. */
export async function readFiles(files, defaultStream) {
  const all = new Map();
  for (const file of files) {
    try {
      for (const one of definitionsIn(decode(await textIn(file)), defaultStream)) {
        if (all.has(titleOf(one))) throw new Error(`${titleOf(one)} is defined twice.`);
        if (all.set(titleOf(one), one).size > MAX_DEFINITIONS) throw new Error(`An import takes up to ${MAX_DEFINITIONS} definitions.`);
      }
    } catch (error) {
      throw new Error(`${file.name}: ${error.message}`, { cause: error });
    }
  }
  if (!all.size) throw new Error('No stream or consumer is defined there.');
  const rank = ({ consumer, config }) => (consumer ? 2 : config.mirror || config.sources?.length ? 1 : 0);
  return [...all.values()].sort((a, b) => rank(a) - rank(b));
}
