// The page of one bucket.

import { Card, Facts, Field, FormDialog, Heading, Notes, Pending, Trouble, h, useState } from './ui.js';
import { bytes, duration, whole } from './format.js';
import { describeStream, pathOf, requireSame } from './catalog.js';
import { AsUserOf } from './sign-in.js';
import { Keys } from './keys.js';
import { Objects } from './objects.js';
import { OneStreamScope } from './scope.js';
import { currentConfig } from './definitions.js';
import { streamProblems } from './diagnosis.js';
import { usePolled } from './poll.js';
import { useSession } from './session.js';

function Versioning({ client, stream, again, onClose }) {
  const send = async ({ versions }) => {
    await requireSame(client, stream);
    const config = await currentConfig(client, { stream: stream.name });
    const metadata = { ...config.metadata, 'natrium.versions': Number(versions) ? String(Number(versions)) : undefined };
    await client.api('STREAM.UPDATE.' + stream.name, { ...config, metadata });
    again();
  };
  return h(FormDialog, { title: 'Keep versions', action: 'Save', send, onClose },
    h(Field, { label: 'Former versions of each object', hint: 'A lower number removes the oldest ones for good, and 0 all of them.' },
      h('input', { name: 'versions', type: 'number', min: 0, required: true, autofocus: true, defaultValue: stream.config.metadata?.['natrium.versions'] ?? 0 })));
}

export function Bucket({ account, name, entry, go }) {
  const session = useSession();
  const [versioning, setVersioning] = useState(null);
  const { data: stream, error, again } = usePolled(() => describeStream(account, name), [session.clients], 5000);
  const title = name.replace(/^(KV|OBJ)_/, '');
  if (!stream) return h(Pending, { error, gone: stream === null && `There is no bucket ${title}.`, back: 'buckets' });
  const client = session.of(account);
  const { config, state } = stream;
  const hasKeys = name.startsWith('KV_');
  const facts = {
    'Keys, with deleted': hasKeys && !client && state && whole(state.num_subjects ?? 0),
    Size: bytes(state?.bytes) + (config.max_bytes > 0 ? ` of ${bytes(config.max_bytes)}` : ''),
    'Local bytes': state?.archive && bytes(state.archive.local_bytes),
    'Remote bytes': state?.archive && bytes(state.archive.remote_bytes),
    History: hasKeys && (config.max_msgs_per_subject > 0 ? whole(config.max_msgs_per_subject) : 'all'),
    Versions: !hasKeys && (config.metadata?.['natrium.versions'] ?? 'none'),
    TTL: config.max_age ? duration(config.max_age / 1e9) : 'never',
    'Mirror of': config.mirror?.name,
  };
  const bucket = {
    client, stream: name, writable: !config.mirror && !config.sealed, changed: again,
    version: `${stream.created} ${state?.last_seq} ${state?.messages}`,
    // A mirror has the subjects of its origin, unless it transforms them.
    name: config.mirror && !config.mirror.subject_transforms?.length ? config.mirror.name.replace(/^(KV|OBJ)_/, '') : title,
  };
  const open = key => go(key ? pathOf('buckets', account, name, key) : pathOf('buckets', account, name));
  const side = [h('a', { href: '#/' + stream.key }, 'Open the stream'), h(AsUserOf, { account, label: stream.account_name },
    !hasKeys && bucket.writable && h('button', { onClick: () => setVersioning(stream) }, 'Versions'))];
  return h('div', { class: 'grid' },
    h(Card, { title: h(Heading, { back: 'buckets', title, note: stream.account_name }), side },
      h(Trouble, { error }),
      h(OneStreamScope, { stream }),
      h(Notes, { notes: streamProblems(stream).map(([tone, text]) => [tone, `${title} ${text}`]) }),
      config.description && h('p', { class: 'hint' }, config.description),
      h(Facts, { facts })),
    client && h(hasKeys ? Keys : Objects, { bucket, entry, open }),
    client && versioning && h(Versioning, { client, stream: versioning, again, onClose: () => setVersioning(null) }));
}
