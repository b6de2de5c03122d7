// The objects of a bucket, and the versions of one.

import { Card, Confirm, Dialog, Facts, Field, FormDialog, Icon, Pill, Progress, Search, Table, Trouble, h, useLifetime, useMemo, useRemembered, useState } from './ui.js';
import { Pages, countWithDeleted, usePages } from './paging.js';
import { ago, bytes, moment, plural, whole } from './format.js';
import { deleteObject, describeObject, listObjects, listVersions, nameOf, putObject, readObject, removeAbandoned, restoreVersion, tokenOf, versionToken } from './object-store.js';
import { download } from './payload.js';
import { usePolled } from './poll.js';

const PAGE = 50;

const sizeOf = info => (info.invalid ? h(Pill, { tone: 'bad', title: info.invalid }, 'unreadable')
  : info.deleted ? h(Pill, {}, 'deleted') : info.options?.link ? h(Pill, {}, 'link') : bytes(Number(info.size ?? 0)));

/** A transfer that ends with its component: {signal, progress, bar}. */
function useTransfer(label) {
  const signal = useLifetime();
  const [{ done, total }, setState] = useState({});
  return {
    signal, progress: (now, all) => setState({ done: now, total: all }),
    bar: total > 0 && h(Progress, { label, done, total, text: `${bytes(done)} of ${bytes(total)}` }),
  };
}

export function Objects({ bucket, entry, open }) {
  const [search, setSearch] = useRemembered('filter', '');
  const [uploading, setUploading] = useState(false);
  const pages = usePages(search);
  const { data: all, error, again } = usePolled(() => listObjects(bucket), [bucket.client, bucket.version], Infinity);
  const { data: abandoned, error: uncleaned } = usePolled(() => removeAbandoned(bucket), [bucket.client], Infinity);
  const found = useMemo(() => all?.objects.filter(one => one.name.toLowerCase().includes(search.toLowerCase())), [all, search]);
  const { data: rows } = usePolled(() => found && Promise.all(found.slice(pages.number * PAGE, (pages.number + 1) * PAGE).map(async one =>
    ({ ...one, info: await describeObject(bucket, one.key).catch(failure => ({ invalid: failure.message })) ?? { deleted: true } }))), [found, pages.number], Infinity);
  const changed = () => {
    again();
    bucket.changed();
  };
  const side = [
    h(Search, { label: 'Search objects', initial: search, onSearch: setSearch }),
    h('button', { onClick: changed }, 'Refresh'),
    bucket.writable && h('button', { class: 'primary', onClick: () => setUploading(true) }, h(Icon, { name: 'plus' }), 'Upload'),
  ];
  return h(Card, { title: rows && found ? countWithDeleted(found.length, rows, one => one.info.deleted, 'object') : 'Objects', side },
    h(Trouble, { error }),
    h(Trouble, { error: uncleaned && new Error(`The chunks of an unfinished upload stay. ${uncleaned.message}`) }),
    abandoned > 0 && h('p', { class: 'hint' }, `The chunks of ${plural(abandoned, 'unfinished upload')} were removed.`),
    all?.total > all?.objects.length && h('p', { class: 'hint' }, `Only ${whole(all.objects.length)} of ${whole(all.total)} objects are listed and searched.`),
    rows && h(Table, { rows, onOpen: one => open(one.key), empty: search ? 'No object has that.' : 'The bucket is empty.', columns: [
      { title: 'Object', show: one => h('b', {}, one.name) },
      { title: 'Size', numeric: true, show: one => sizeOf(one.info) },
      { title: 'Changed', numeric: true, wide: true, show: one => ago(one.info.mtime) }] }),
    found && h(Pages, { pages, size: PAGE, total: found.length }),
    uploading && h(Upload, { bucket, objects: all?.objects ?? [], changed, onClose: () => setUploading(false) }),
    entry && h(ObjectDialog, { key: entry, bucket, token: entry, changed, onClose: () => open() }));
}

function Upload({ bucket, objects, changed, onClose }) {
  const [replaced, setReplaced] = useState(null);
  const transfer = useTransfer('Upload');
  const send = async fields => {
    const name = fields.name || fields.file.name;
    if (fields.name !== fields.name.trim()) throw new Error('The name begins or ends with a space.');
    if (/@(versions|(version|restore)=\d+)$/.test(name)) throw new Error('Such names stand for the versions of another object.');
    const token = objects.find(one => one.name === name)?.key ?? tokenOf(name);
    const former = await describeObject(bucket, token);
    if (former && !former.deleted && former.mtime !== replaced?.mtime) {
      setReplaced({ name, mtime: former.mtime });
      if (replaced) throw new Error(`Nothing was done: ${name} was changed meanwhile.`);
      return false;
    }
    return putObject(bucket, token, fields.file, former, transfer).finally(() => transfer.progress()).then(changed);
  };
  const onInput = () => setReplaced(null);
  return h(FormDialog, { title: 'Upload an object', action: replaced ? 'Replace' : 'Upload', danger: Boolean(replaced), send, onClose },
    h(Field, { label: 'File' }, h('input', { name: 'file', type: 'file', required: true, autofocus: true, onInput })),
    h(Field, { label: 'Name' }, h('input', { name: 'name', placeholder: 'that of the file', onInput })),
    replaced && h('p', { class: 'hint', role: 'status' }, `There is an object ${replaced.name} already. Its content will be gone, unless the bucket keeps versions.`),
    transfer.bar);
}

function ObjectDialog({ bucket, token, changed, onClose }) {
  const name = nameOf(token);
  const { data: [info, versions] = [], error, again } = usePolled(
    () => Promise.all([describeObject(bucket, token), listVersions(bucket, token)]), [bucket.client, bucket.version], Infinity);
  const [question, setQuestion] = useState(null);
  const [saving, setSaving] = useState({});
  const transfer = useTransfer('Download');
  const save = from => {
    setSaving({ busy: true });
    readObject(bucket, from, transfer).then(content => transfer.signal.aborted || download(name, content))
      .then(() => setSaving({}), failure => setSaving({ error: failure })).finally(() => transfer.progress());
  };
  const ask = (action, what, run, text) => () => setQuestion({ title: `${action} ${what}?`, action, run, text });
  const exists = info && !info.deleted;
  const buttons = ({ key, current }) => h('span', { class: 'tools' },
    h('button', { class: 'small', 'aria-label': `Download version ${key}`, onClick: () => save(versionToken(token, `version=${key}`)) }, 'Download'),
    current ? h(Pill, { tone: 'good' }, 'current') : bucket.writable && [
      h('button', { class: 'small', 'aria-label': `Restore version ${key}`, onClick: ask('Restore', `version ${key}`, () => restoreVersion(bucket, token, key), 'It becomes the current version.') }, 'Restore'),
      h('button', { class: 'small danger', 'aria-label': `Remove version ${key}`, onClick: ask('Remove', `version ${key}`, () => deleteObject(bucket, versionToken(token, `version=${key}`)), 'It will be gone for good.') }, 'Remove'),
    ]);
  return h(Dialog, { title: name, onClose },
    h(Trouble, { error: error ?? saving.error }),
    transfer.bar,
    exists && h('div', { class: 'actions' },
      h('button', { class: 'primary', disabled: saving.busy, onClick: () => save(token) }, saving.busy ? 'Downloading…' : 'Download'),
      bucket.writable && h('button', { class: 'danger', onClick: ask('Delete', name, () => deleteObject(bucket, token, info), 'Its content will be gone for good, unless the bucket keeps versions.') }, 'Delete')),
    info === null && h('p', {}, 'There is no such object.'),
    info && h(Facts, { facts: { Size: sizeOf(info), Changed: moment(info.mtime), Description: String(info.description ?? ''), Digest: info.digest && h('code', {}, String(info.digest)) } }),
    versions?.length > 0 && [h('h3', {}, plural(versions.length, 'version')), h(Table, { rows: versions, columns: [
      { title: 'Version', show: one => h('span', {}, h('b', {}, one.key), h('small', {}, moment(one.time))) },
      { title: 'Size', numeric: true, show: one => bytes(one.size) },
      { title: 'Actions', show: buttons }] })],
    question && h(Confirm, { title: question.title, action: question.action, run: () => question.run().then(changed), again, onClose: () => setQuestion(null) }, question.text));
}
