// The page of one stream: its state, consumers, messages and configuration.

import { Card, Confirm, Facts, Heading, Meter, Notes, Pending, Trouble, h, useState } from './ui.js';
import { CONSUMER_PAGE, describeStream, forgetNames, isBucket, pathOf, requireSame } from './catalog.js';
import { ago, bytes, duration, moment, plural, serverTime, whole } from './format.js';
import { lacksQuorum, originsOf, standbyAge, streamProblems } from './diagnosis.js';
import { AsUserOf } from './sign-in.js';
import { Configuration } from './configuration.js';
import { Consumers } from './consumers.js';
import { OneStreamScope } from './scope.js';
import { Peek } from './peek.js';
import { Rate } from './stream-rate.js';
import { Replicas } from './replicas.js';
import { live } from './server.js';
import { members } from './json.js';
import { usePages } from './paging.js';
import { usePolled } from './poll.js';
import { useSession } from './session.js';

const BILLION = 1e9;
const RETENTION = { limits: 'Limits', interest: 'Interest', workqueue: 'Work queue' };

function facts(stream) {
  const { config, state } = stream;
  const archive = state?.archive;
  return {
    Subjects: config.subjects?.map(subject => h('code', { key: subject }, subject)),
    ...(state && {
      Messages: whole(state.messages),
      Size: bytes(state.bytes),
      ...(archive && {
        'Local bytes': bytes(archive.local_bytes),
        'Remote bytes': bytes(archive.remote_bytes),
        Archive: `${archive.name ?? 'none'}: ${bytes(archive.stored_bytes)} in ${plural(archive.chunks, 'object')}`,
        'Due for upload': archive.lag_bytes ? `${bytes(archive.lag_bytes)} for ${duration(archive.lag / BILLION)}` : 'nothing',
      }),
      Sequences: state.messages ? `${whole(state.first_seq)} to ${whole(state.last_seq)}` : `next is ${whole(state.last_seq + 1)}`,
      'Last message': state.messages ? ago(state.last_ts) : 'none',
      'Number of subjects': whole(state.num_subjects ?? 0),
      Created: moment(stream.created),
    }),
    Standby: stream.standby ? `The standby ${standbyAge(stream.standby)}` : config.metadata?.['natrium.standby'] && 'A closed copy; the overview has its age',
    Retention: RETENTION[config.retention],
    Storage: config.storage === 'memory' ? 'Memory' : archive ? 'File, with an archive' : 'File',
    Replicas: live.inCluster && h(Replicas, { group: stream.cluster, leads: stream.leads }),
    [config.mirror ? 'Mirror' : 'Sources']: originsOf(stream).map(one => `${one.name}: ${one.error?.description ?? whole(one.lag) + ' behind'}`).join(', '),
  };
}

function Limits({ config, state }) {
  const limits = [
    ['Messages', state.messages, config.max_msgs, whole], ['Size', state.bytes, config.max_bytes, bytes],
    ['Age', state.messages ? Math.max(0, serverTime() - Date.parse(state.first_ts)) / 1000 : 0, config.max_age / BILLION, duration],
  ].filter(([, , max]) => max > 0);
  return limits.length > 0 && h('ul', { class: 'limits' }, limits.map(([name, value, max, show]) =>
    h('li', { key: name }, h('span', {}, name), h(Meter, { value, of: max, tone: '' }), h('small', {}, `${show(value)} of ${show(max)}`))));
}

export function StreamPage({ account, name, go, theme }) {
  const session = useSession();
  const pages = usePages('');
  const [{ action, shown }, setDialog] = useState({});
  const { data: stream, error, again } = usePolled(
    () => describeStream(account, name, { offset: pages.number * CONSUMER_PAGE }), [pages.number, session.clients]);
  if (!stream) return h(Pending, { error, gone: stream === null && `There is no stream ${name}.`, back: 'streams' });
  const client = session.of(account);
  const { config, state } = stream;
  const messages = shown?.state ? plural(shown.state.messages, 'message') : 'All messages';
  const confirm = { onClose: () => setDialog({}), again };
  const begin = chosen => () => setDialog({ action: chosen, shown: stream });
  const side = [
    isBucket(name) && h('a', { href: '#/' + pathOf('buckets', account, name) }, 'Open the bucket'),
    h(AsUserOf, { account, label: stream.account_name },
      h('button', { disabled: !state, onClick: begin('purge') }, 'Purge'), h('button', { class: 'danger', onClick: begin('delete') }, 'Delete')),
  ];
  return h('div', { class: 'grid' },
    h(Card, { title: h(Heading, { back: 'streams', title: name, note: stream.account_name }), side },
      h(Trouble, { error }),
      h(OneStreamScope, { stream }),
      h(Notes, { notes: [...streamProblems(stream).map(([tone, text]) => [tone, `${name} ${text}`]), ...(stream.warnings ?? []).map(text => ['warn', text])] }),
      config.description && h('p', { class: 'hint' }, config.description),
      h(Facts, { facts: facts(stream) }),
      state && h(Limits, { config, state })),
    state && h(Consumers, { stream, client, pages, again, go }),
    state && h(Rate, { stream, client, theme }),
    client && h(Peek, { key: client.info.client_id, client, stream, changed: again }),
    h(Configuration, {
      name, config, client, again,
      warning: 'Lower limits remove messages for good.',
      load: async () => members(await client.apiText('STREAM.INFO.' + name)).get('config'),
      save: json => client.api('STREAM.UPDATE.' + name, json),
    }),
    client && action === 'purge' && h(Confirm, {
      ...confirm, title: `Purge ${name}?`, action: 'Purge',
      run: () => requireSame(client, shown).then(() => client.api('STREAM.PURGE.' + name, { seq: shown.state.last_seq + 1 })),
    }, `${messages} will be gone for good. Those that arrive meanwhile stay, as do the stream and its consumers.`),
    client && action === 'delete' && h(Confirm, {
      ...confirm, title: `Delete ${name}?`, action: 'Delete',
      async run() {
        if (shown.state && !lacksQuorum(shown)) await requireSame(client, shown); // an unavailable stream has no info, and must be deletable
        await client.api('STREAM.DELETE.' + name);
        forgetNames(client);
        go('streams');
      },
    }, `${messages}, the stream and its consumers will be gone for good.`));
}
