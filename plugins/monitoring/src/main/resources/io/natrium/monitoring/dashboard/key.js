// One key of a bucket: its history, and the forms that change it.

import { Confirm, Dialog, Empty, Field, FormDialog, Pill, Trouble, h, useState } from './ui.js';
import { MessageItem } from './payload.js';
import { textOf } from './binary.js';
import { getMessage, header, readBackward } from './stored.js';
import { usePolled } from './poll.js';

const MAX_HISTORY = 64;
const WRONG_LAST_SEQUENCE = 10071;
const KEY = /^[-/_=a-zA-Z0-9]+(\.[-/_=a-zA-Z0-9]+)*$/;

export const isRemoved = entry => Boolean(header(entry, 'KV-Operation') || header(entry, 'Nats-Marker-Reason'));

const subjectOf = (bucket, key) => `$KV.${bucket.name}.${key}`;
const lastOf = (bucket, key) => getMessage(bucket.client, bucket.stream, { last_by_subj: subjectOf(bucket, key) });

/** Stores a revision only if the one that the user has seen is still the last. A bucket that was created again repeats sequences. */
async function write(bucket, key, seen, value, headers = []) {
  const conflict = Object.assign(new Error(`${key} was changed meanwhile.`), { isConflict: true });
  if ((await lastOf(bucket, key))?.time !== seen?.time) throw conflict;
  try {
    await bucket.client.store(subjectOf(bucket, key), value, [...headers, ['Nats-Expected-Last-Subject-Sequence', seen?.seq ?? 0]]);
  } catch (error) {
    throw error.code === WRONG_LAST_SEQUENCE ? conflict : error;
  }
}

async function history(bucket, key) {
  const last = await lastOf(bucket, key);
  return last ? [last, ...await readBackward(bucket.client, bucket.stream, last.subject, 1, last.seq, MAX_HISTORY - 1)] : [];
}

export function KeyDialog({ bucket, name, changed, onClose }) {
  const { data: revisions, error, again } = usePolled(() => history(bucket, name), [bucket.client, bucket.version], Infinity);
  const [{ action, last }, setDialog] = useState({});
  const begin = chosen => () => setDialog({ action: chosen, last: revisions[0] });
  const refresh = () => {
    again();
    changed();
  };
  const inner = { onClose: () => setDialog({}), again: refresh };
  return h(Dialog, { title: name, onClose },
    h(Trouble, { error }),
    bucket.writable && revisions?.length > 0 && h('div', { class: 'actions' },
      h('button', { class: 'primary', onClick: begin('edit') }, 'Edit'),
      !isRemoved(revisions[0]) && h('button', { class: 'danger', onClick: begin('delete') }, 'Delete'),
      h('button', { class: 'danger', onClick: begin('purge') }, 'Purge')),
    revisions && (revisions.length
      ? h('ul', { class: 'messages' }, revisions.map((message, i) => h(MessageItem, { key: message.seq, message, file: name },
        isRemoved(message) ? h(Pill, {}, 'deleted') : i === 0 && h(Pill, { tone: 'good' }, 'current'))))
      : h(Empty, { icon: 'buckets' }, 'There is no such key.')),
    action === 'edit' && h(PutKey, { bucket, name, last, changed: refresh, onClose: inner.onClose }),
    action === 'delete' && h(Confirm, { ...inner, title: `Delete ${name}?`, action: 'Delete', run: () => write(bucket, name, last, '', [['KV-Operation', 'DEL']]) },
      'Clients no longer find the key. Its former values stay as far as the bucket keeps a history.'),
    action === 'purge' && h(Confirm, { ...inner, title: `Purge ${name}?`, action: 'Purge', run: () => write(bucket, name, last, '', [['KV-Operation', 'PURGE'], ['Nats-Rollup', 'sub']]) },
      'The key and all its former values will be gone for good.'));
}

/** Without a name, it adds a key. */
export function PutKey({ bucket, name, last, changed, onClose }) {
  const text = last ? textOf(last.payload) : '';
  // A text area would turn CR LF into LF.
  const editable = text !== null && !text.includes('\r');
  /** After a conflict, the revision that the form shows as current. */
  const [newer, setNewer] = useState();
  const send = async fields => {
    const key = name ?? fields.key.trim();
    if (!name && !KEY.test(key)) throw new Error('A key has letters, digits and - / _ =, and dots between them.');
    if (fields.file.name && editable && fields.value && fields.value !== text) throw new Error('Enter a value or choose a file, not both.');
    const seen = !name ? await lastOf(bucket, key) : newer === undefined ? last : newer;
    if (!name && seen && !isRemoved(seen)) throw new Error(`There is a key ${key} already.`);
    try {
      await write(bucket, key, seen, fields.file.name ? new Uint8Array(await fields.file.arrayBuffer()) : fields.value);
    } catch (error) {
      if (name && error.isConflict) setNewer(await lastOf(bucket, key));
      throw error;
    } finally {
      changed();
    }
  };
  return h(FormDialog, { title: name ? `Edit ${name}` : 'Add a key', action: newer === undefined ? 'Save' : 'Overwrite', danger: newer !== undefined, send, onClose },
    newer !== undefined && (newer && !isRemoved(newer)
      ? h('ul', { class: 'messages' }, h(MessageItem, { key: newer.time, message: newer, file: name }, h(Pill, { tone: 'good' }, 'current')))
      : h('p', {}, 'It was deleted.')),
    !name && h(Field, { label: 'Key' }, h('input', { name: 'key', required: true, autofocus: true })),
    editable && h(Field, { label: 'Value' }, h('textarea', { name: 'value', rows: 8, spellcheck: false, autofocus: Boolean(name), defaultValue: text })),
    h(Field, { label: editable ? 'Or a file' : 'File', hint: !editable && 'This value cannot be edited as text without changing other bytes.' },
      h('input', { name: 'file', type: 'file', required: !editable })));
}
