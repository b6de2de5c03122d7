// Shows the whole configuration of a stream or consumer, and edits it as JSON.

import { Card, Facts, Field, FormDialog, Trouble, h, useState } from './ui.js';
import { bytes, duration, whole } from './format.js';
import { DURATIONS, SIZES, forApi, forPeople } from './units.js';
import { decode, encode, indent, members } from './json.js';
import { isServersKey, portable, saveJson } from './definitions.js';

const ZERO_TIME = '0001-01-01T00:00:00Z';

function shown(name, value) {
  if (Array.isArray(value)) return value.map(one => shown(name, one)).join(', ');
  if (typeof value === 'object') return JSON.stringify(value);
  if (typeof value === 'number' && name.startsWith('max_') && value <= 0) return 'no limit';
  if (Number.isInteger(value) && !Number.isSafeInteger(value) && !DURATIONS.test(name)) return whole(value);
  if (DURATIONS.test(name)) return duration(value / 1e9);
  return SIZES.test(name) ? bytes(value) : String(value);
}

/** `load` gets the configuration as JSON text and `save` stores such a text, so that no number is rounded. */
export function Configuration({ name, config: { metadata = {}, ...config }, client, load, save, warning, again }) {
  const [editing, setEditing] = useState({});
  const edit = () => load().then(json => setEditing({ json }), error => setEditing({ error }));
  const exportIt = () => load().then(json => saveJson(name, portable(decode(json))), error => setEditing({ error }));
  const facts = Object.fromEntries([
    ...Object.entries(config).filter(([, value]) => value != null && value !== ZERO_TIME).map(([field, value]) => [field, shown(field, value)]),
    ...Object.entries(metadata).filter(([key]) => !isServersKey(key)).map(([key, value]) => ['metadata: ' + key, value]),
  ]);
  return h(Card, { title: 'Configuration', side: client && [h('button', { onClick: exportIt, title: 'A file for --config of the nats CLI' }, 'Export'), h('button', { onClick: edit }, 'Edit')] },
    h(Trouble, { error: editing.error }),
    h(Facts, { facts }),
    client && editing.json && h(Editor, { name, before: editing.json, warning, load, save: json => save(json).then(again), onClose: () => setEditing({}) }));
}

function differences(before, after) {
  const [was, is] = [members(before), members(after)];
  return [...new Set([...was.keys(), ...is.keys()])].filter(field => was.get(field) !== is.get(field))
    .map(field => ({ field, was: was.get(field) ?? 'not set', is: is.get(field) ?? 'not set' }));
}

/** The server changes this entry of a consumer's metadata by itself. */
const withoutWaits = json => json.replace(/"natrium\.waits_for":"(?:[^"\\]|\\.)*",|,?"natrium\.waits_for":"(?:[^"\\]|\\.)*"/, '');

function Editor({ name, before, warning, load, save, onClose }) {
  const [readable] = useState(() => encode(forPeople(decode(before))));
  const [text, setText] = useState(() => indent(readable));
  const edited = () => encode(forApi(decode(text)));
  const [changes, setChanges] = useState(null);
  const review = () => {
    const changed = differences(encode(decode(before)), edited()).map(({ field }) => field);
    const found = differences(readable, text).filter(({ field }) => changed.includes(field));
    if (!found.length) throw new Error('Nothing is changed.');
    setChanges(found);
    return false;
  };
  // An update replaces the whole configuration, so it would undo what others have changed since the editor opened.
  const apply = async () => {
    const meanwhile = differences(withoutWaits(before), withoutWaits(await load())).map(({ field }) => field);
    if (meanwhile.length) throw new Error(`Somebody has changed ${meanwhile.join(', ')} meanwhile. Cancel, and edit ${name} again.`);
    await save(edited());
  };
  const onInput = event => {
    setText(event.target.value);
    setChanges(null);
  };
  return h(FormDialog, { title: `Edit ${name}`, action: changes ? 'Apply' : 'Review', danger: Boolean(changes), send: changes ? apply : review, onClose },
    h(Field, { label: 'Configuration', hint: 'The fields of the JetStream API. Durations such as "7d" or nanoseconds, sizes such as "10GB" or bytes, -1 for no limit.' },
      h('textarea', { rows: changes ? 8 : 20, spellcheck: false, autofocus: true, value: text, onInput })),
    changes && h('div', { role: 'status' },
      h('ul', { class: 'changes' }, changes.map(({ field, was, is }) => h('li', { key: field }, h('code', {}, `${field}: ${was} → ${is}`)))),
      warning && h('p', { class: 'hint' }, warning)));
}
