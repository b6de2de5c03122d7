// The objects of a bucket, and the versions of one.

import { Card, Confirm, Dialog, Facts, Field, FormDialog, Icon, Pill, Search, Table, Trouble, h, useMemo, useRemembered, useState } from './ui.js';
import { Pages, usePages } from './paging.js';
import { ago, bytes, moment, plural, whole } from './format.js';
import { deleteObject, describeObject, listObjects, listVersions, nameOf, putObject, readObject, restoreVersion, tokenOf, versionToken } from './object-store.js';
import { download } from './payload.js';
import { usePolled } from './poll.js';

const PAGE = 50;

const sizeOf = info => (info.invalid ? h(Pill, { tone: 'bad', title: info.invalid }, 'unreadable')
  : info.deleted ? h(Pill, {}, 'deleted') : info.options?.link ? h(Pill, {}, 'link') : bytes(Number(info.size ?? 0)));

export function Objects({ bucket, entry, open }) {
  const [search, setSearch] = useRemembered('filter', '');
  const [uploading, setUploading] = useState(false);
  const pages = usePages(search);
  const { data: all, error, again } = usePolled(() => listObjects(bucket), [bucket.client], Infinity);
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
  return h(Card, { title: found ? plural(found.length, 'object') : 'Objects', side },
    h(Trouble, { error }),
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
  const [replaced, setReplaced] = useState('');
  const send = async fields => {
    const name = fields.name.trim() || fields.file.name;
    if (/@(versions|(version|restore)=\d+)$/.test(name)) throw new Error('Such names stand for the versions of another object.');
    const token = objects.find(one => one.name === name)?.key ?? tokenOf(name);
    const former = await describeObject(bucket, token);
    if (former && !former.deleted && replaced !== name) {
      setReplaced(name);
      return false;
    }
    await putObject(bucket, token, fields.file, former);
    return changed();
  };
  const onInput = () => setReplaced('');
  return h(FormDialog, { title: 'Upload an object', action: replaced ? 'Replace' : 'Upload', danger: Boolean(replaced), send, onClose },
    h(Field, { label: 'File' }, h('input', { name: 'file', type: 'file', required: true, autofocus: true, onInput })),
    h(Field, { label: 'Name' }, h('input', { name: 'name', placeholder: 'that of the file', onInput })),
    replaced && h('p', { class: 'hint', role: 'status' }, `There is an object ${replaced} already. Its content will be gone, unless the bucket keeps versions.`));
}

function ObjectDialog({ bucket, token, changed, onClose }) {
  const name = nameOf(token);
  const { data: [info, versions] = [], error, again } = usePolled(
    () => Promise.all([describeObject(bucket, token), listVersions(bucket, token)]), [bucket.client], Infinity);
  const [question, setQuestion] = useState(null);
  const [transfer, setTransfer] = useState({});
  const save = from => {
    setTransfer({ busy: true });
    readObject(bucket, from).then(content => download(name, content)).then(() => setTransfer({}), failure => setTransfer({ error: failure }));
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
    h(Trouble, { error: error ?? transfer.error }),
    exists && h('div', { class: 'actions' },
      h('button', { class: 'primary', disabled: transfer.busy, onClick: () => save(token) }, transfer.busy ? 'Downloading…' : 'Download'),
      bucket.writable && h('button', { class: 'danger', onClick: ask('Delete', name, () => deleteObject(bucket, token), 'Its content will be gone for good, unless the bucket keeps versions.') }, 'Delete')),
    info === null && h('p', {}, 'There is no such object.'),
    info && h(Facts, { facts: { Size: sizeOf(info), Changed: moment(info.mtime), Description: String(info.description ?? ''), Digest: info.digest && h('code', {}, String(info.digest)) } }),
    versions?.length > 0 && [h('h3', {}, plural(versions.length, 'version')), h(Table, { rows: versions, columns: [
      { title: 'Version', show: one => h('span', {}, h('b', {}, one.key), h('small', {}, moment(one.time))) },
      { title: 'Size', numeric: true, show: one => bytes(one.size) },
      { title: 'Actions', show: buttons }] })],
    question && h(Confirm, { title: question.title, action: question.action, run: () => question.run().then(changed), again, onClose: () => setQuestion(null) }, question.text));
}
