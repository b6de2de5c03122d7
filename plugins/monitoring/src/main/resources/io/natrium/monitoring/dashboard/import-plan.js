// What an import would change, and the changing. A step is a definition with an `action`: create, update, unchanged or
// refused. Nothing is ever deleted.

import { currentConfig, portable, titleOf } from './definitions.js';
import { encode, isObject } from './json.js';
import { forPeople } from './units.js';
import { moment } from './format.js';

const PATIENCE = 30_000;

/** The server gives these a value of its own choice, so they stay as they are if a file has none. */
const FILLED = ['name', 'storage', 'retention', 'discard', 'num_replicas', 'duplicate_window', 'deliver_policy', 'ack_policy', 'replay_policy',
  'ack_wait', 'max_ack_pending', 'max_waiting', 'priority_timeout'];
const IMMUTABLE = ['storage', 'persist_mode', 'allow_msg_counter', 'deliver_policy', 'opt_start_seq', 'mem_storage',
  'ack_policy', 'replay_policy', 'idle_heartbeat', 'flow_control', 'max_waiting'];
const IRREVOCABLE = ['sealed', 'deny_delete', 'deny_purge'];
const UNSET = new Map([['compression', 'none'], ['priority_policy', 'none'], ['persist_mode', 'default'],
  ...['max_msgs', 'max_bytes', 'max_consumers', 'max_msgs_per_subject', 'max_msg_size', 'max_deliver'].map(field => [field, -1])]);

/** One form for all ways to write a value, since tools differ in order and in the defaults that they leave out. */
function canonical(value, field) {
  if (!value || value === UNSET.get(field)) return undefined;
  if (Array.isArray(value)) return value.length ? value.map(one => canonical(one) ?? null) : undefined;
  if (!isObject(value)) return value;
  const entries = Object.keys(value).sort().map(name => [name, field === 'metadata' ? value[name] : canonical(value[name], name)]).filter(([, one]) => one !== undefined);
  return entries.length ? Object.fromEntries(entries) : undefined;
}

function differences(before, after) {
  const [was, is] = [before, after].map(config => new Map(Object.entries(forPeople(canonical({ ...portable(config), pause_until: undefined }) ?? {}))));
  return [...new Set([...was.keys(), ...is.keys()])]
    .map(field => ({ field, was: encode(was.get(field)) ?? 'not set', is: encode(is.get(field)) ?? 'not set' })).filter(one => one.was !== one.is);
}

function update(definition, before) {
  const config = { ...definition.config, pause_until: before.pause_until };
  for (const field of FILLED) config[field] ||= before[field];
  if (!definition.consumer && !config.subjects?.length && !config.mirror && !config.sources?.length) config.subjects = before.subjects;
  if (config.max_age > 0 && config.duplicate_window > config.max_age) config.duplicate_window = config.max_age;
  const changes = differences(before, config);
  const fixed = changes.map(({ field }) => field).filter(field => IMMUTABLE.includes(field) || (IRREVOCABLE.includes(field) && before[field])
    || (field === 'retention' && [before.retention, config.retention].includes('workqueue')));
  if (fixed.length) return { changes, action: 'refused', note: `${fixed.join(', ')} cannot be changed.` };
  const note = (config.sealed && !before.sealed && 'Sealing cannot be undone.')
    || (definition.config.pause_until && !portable(before).pause_until && 'The file has it paused, but it keeps running.');
  return { config, before, changes, action: changes.length ? 'update' : 'unchanged', note };
}

function create({ config }) {
  const open = { ...config, sealed: undefined };
  return { config: open, action: 'create', changes: differences({}, open), note: (config.sealed && 'It is created unsealed.') || (config.pause_until && `It is created paused, until ${moment(config.pause_until)}.`) };
}

/** Changes nothing. */
export async function plan(client, definitions, progress, signal) {
  const steps = new Map();
  const stepOf = async definition => {
    const { stream, consumer } = definition;
    if (consumer && steps.get(stream)?.action === 'create') return create(definition);
    const before = await currentConfig(client, definition);
    if (!before && consumer && !await currentConfig(client, { stream })) throw new Error(`There is no stream ${stream}.`);
    return before ? update(definition, before) : create(definition);
  };
  for (const definition of definitions) {
    signal.throwIfAborted();
    progress({ done: steps.size, total: definitions.length });
    steps.set(titleOf(definition), { ...definition, ...await stepOf(definition).catch(error => ({ action: 'refused', changes: [], note: error.message })) });
  }
  return [...steps.values()];
}

/** Throws if the server refuses, or no longer has what the plan has shown. */
export async function apply(client, step) {
  const { stream, consumer, config, before, action } = step;
  if (before && differences(before, await currentConfig(client, step) ?? {}).length) throw new Error('Somebody has changed it since the review.');
  if (consumer) await client.api(`CONSUMER.CREATE.${stream}.${consumer}`, { stream_name: stream, action, config }, PATIENCE);
  else await client.api(`STREAM.${action.toUpperCase()}.${stream}`, config, PATIENCE);
}
