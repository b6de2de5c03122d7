// The keys of a bucket, a page at a time. The server searches and sorts them.

import { Card, Icon, Pill, Search, Table, Trouble, h, useRemembered, useState } from './ui.js';
import { KeyDialog, PutKey, isRemoved } from './key.js';
import { Pages, countWithDeleted, usePages } from './paging.js';
import { ago, bytes, whole } from './format.js';
import { getMessage } from './stored.js';
import { textOf } from './binary.js';
import { usePolled } from './poll.js';

const PAGE = 50;
const PREVIEW = 80;
const INVALID_JSON = 10025;

/** A search with * or > is a subject filter, which is all that a user with permissions for some keys may list. */
async function listKeys({ client, stream, name }, search, offset) {
  const prefix = `$KV.${name}.`;
  const isFilter = /[*>]/.test(search);
  const request = { subjects_filter: prefix + (isFilter ? search : '>'), offset };
  const text = isFilter ? '' : search;
  const info = await client.api('STREAM.INFO.' + stream, { ...request, subjects_limit: PAGE, subjects_search: text }).catch(error => {
    if (error.code !== INVALID_JSON) throw error;
    return null;
  });
  let [subjects, total] = [Object.entries(info?.state.subjects ?? {}), info?.total ?? 0];
  if (!info || info.limit > PAGE) { // the stream is on nats-server, behind a leaf node
    const all = await client.api('STREAM.INFO.' + stream, { ...request, offset: 0 });
    const found = Object.entries(all.state.subjects ?? {}).filter(([subject]) => subject.slice(prefix.length).toLowerCase().includes(text.toLowerCase()));
    [subjects, total] = [found.slice(offset, offset + PAGE), found.length];
  }
  const rows = await Promise.all(subjects.map(async ([subject, revisions]) =>
    ({ key: subject.slice(prefix.length), revisions, last: await getMessage(client, stream, { last_by_subj: subject }) })));
  return { rows: rows.filter(row => row.last), total };
}

const preview = ({ last }) => (isRemoved(last) ? h(Pill, {}, 'deleted') : h('code', { class: 'clipped filling' }, textOf(last.payload)?.slice(0, PREVIEW) ?? '(binary)'));

export function Keys({ bucket, entry, open }) {
  const [search, setSearch] = useRemembered('filter', '');
  const [adding, setAdding] = useState(false);
  const pages = usePages(search);
  const { data, error, again } = usePolled(() => listKeys(bucket, search, pages.number * PAGE), [bucket.client, bucket.version, search, pages.number], Infinity);
  const changed = () => {
    again();
    bucket.changed();
  };
  const side = [
    h(Search, { label: 'Search keys', placeholder: 'Text, or a filter with * and >', initial: search, onSearch: setSearch }),
    h('button', { onClick: changed }, 'Refresh'),
    bucket.writable && h('button', { class: 'primary', onClick: () => setAdding(true) }, h(Icon, { name: 'plus' }), 'Add'),
  ];
  return h(Card, { title: data ? countWithDeleted(data.total, data.rows, row => isRemoved(row.last), 'key') : 'Keys', side },
    h(Trouble, { error }),
    data && h(Table, { rows: data.rows, onOpen: one => open(one.key), empty: search ? 'No key has that.' : 'The bucket is empty.', columns: [
      { title: 'Key', show: one => h('b', {}, one.key) },
      { title: 'Value', show: preview },
      { title: 'Size', numeric: true, wide: true, show: one => bytes(one.last.payload.length) },
      { title: 'Revision', numeric: true, wide: true, show: one => whole(one.last.seq) },
      { title: 'Changed', numeric: true, wide: true, show: one => ago(one.last.time) }] }),
    data && h(Pages, { pages, size: PAGE, total: data.total }),
    adding && h(PutKey, { bucket, changed, onClose: () => setAdding(false) }),
    entry && h(KeyDialog, { key: entry, bucket, name: entry, changed, onClose: () => open() }));
}
