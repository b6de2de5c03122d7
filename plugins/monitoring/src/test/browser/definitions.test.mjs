import { PASSWORD, SECOND, fill, startServer } from './servers.mjs';
import { button, card, downloaded, go, openAs, picture, review, scenario, see } from './browser.mjs';
import { readFileSync, writeFileSync } from 'node:fs';
import assert from 'node:assert/strict';
import { join } from 'node:path';

const server = await startServer();
const app = await server.connect();
const other = await server.connect('other');

const cli = (user, line) => server.cli(user, ...line.split(' '));
const written = name => readFileSync(join(server.folder, name));

async function importing(user) {
  const page = await openAs(server, user, 'streams');
  await button(page, 'Import').click();
  return page;
}

async function applied(page, summary) {
  await button(page, 'Apply').click();
  await see(page, new RegExp(`^${summary}$`));
}

async function reopen(page) {
  await button(page, 'Done').click();
  await button(page, 'Import').click();
}

scenario('the nats CLI takes the export of a stream and of a consumer', async () => {
  await fill(app, 'OUT', { max_age: 3600 * SECOND, metadata: { owner: 'Zoë' } }, [['out.a', 'x']]);
  await app.jsm.consumers.add('OUT', { durable_name: 'worker', ack_policy: 'explicit', filter_subject: 'out.a', max_deliver: 3 });
  const page = await openAs(server, 'app');
  for (const [name, path] of [['OUT', 'OUT'], ['worker', 'OUT/worker']]) {
    await go(page, 'streams/APP/' + path);
    await page.getByRole('heading', { name: `Back ${name}` }).waitFor();
    writeFileSync(join(server.folder, name + '.json'), await downloaded(page, button(card(page, 'Configuration'), 'Export')));
    assert.doesNotMatch(String(written(name + '.json')), /_nats|natrium/);
  }
  await cli('other', 'stream add --config OUT.json');
  await cli('other', 'consumer add OUT --config worker.json');
  assert.deepEqual((await other.jsm.streams.info('OUT')).config, (await app.jsm.streams.info('OUT')).config);
  const { config } = await other.jsm.consumers.info('OUT', 'worker');
  assert.deepEqual([config.filter_subject, config.max_deliver], ['out.a', 3]);
});

scenario('files of the nats CLI are imported, and change nothing the second time', async () => {
  await cli('app', 'stream add IN --subjects in.> --max-age 1y --defaults --output stream.json');
  await cli('app', 'stream add --config stream.json');
  await cli('app', 'consumer add IN puller --pull --defaults --output consumer.json');
  const files = { 'consumer.json': written('consumer.json'), 'stream.json': written('stream.json') };
  const page = await importing('other');
  const stream = page.locator('input[name=stream]');
  await review(page, files);
  await see(page, 'which stream the consumer puller belongs to');
  await stream.fill('IN');
  await review(page, files);
  await applied(page, '2 created');
  await reopen(page);
  await stream.fill('IN');
  await review(page, files);
  await see(page, /^2 unchanged$/);
  await reopen(page);
  await review(page, {
    'stream.json': Buffer.from('\ufeff' + await cli('other', 'stream info IN --json'), 'utf16le'),
    'consumer.json': (await cli('other', 'consumer info IN puller --json')).replace(/"ack_wait": \d+/, '"ack_wait": "1m"'),
  });
  await applied(page, '1 updated, 1 unchanged');
  assert.equal((await other.jsm.consumers.info('IN', 'puller')).config.ack_wait, 60 * SECOND);
});

scenario('a paused consumer is imported with its pause', async () => {
  const page = await importing('app');
  const paused = { durable_name: 'idle', ack_policy: 'explicit', pause_until: new Date(Date.now() + 3_600_000) };
  await review(page, { 'paused.json': JSON.stringify({ streams: [{ config: { name: 'RESTING' }, consumers: [paused] }] }) });
  await see(page, 'It is created paused, until');
  await applied(page, '2 created');
  assert.equal((await app.jsm.consumers.info('RESTING', 'idle')).paused, true);
});

scenario('a bad file is named with its fault', async () => {
  const page = await importing('app');
  for (const [content, fault] of [
    ['', /bad.json: .*end of (JSON|data)/], ['{"name": A}', /bad.json: .*(not valid JSON|unexpected character)/], ['[]', 'No stream or consumer'], ['[null]', 'not the definition'], ['{}', 'A stream has no name'],
    ['{"name":"a.b"}', 'not a valid name'], ['[{"name":"A"},{"name":"A"}]', 'A is defined twice'], ['{"name":"A","max_age":"soon"}', 'A: max_age: "soon"'],
    [Buffer.from('{"name":"é"}', 'latin1'), 'not text in UTF-8'], ['['.repeat(99) + ']'.repeat(99), 'nested too deeply'],
  ]) {
    await review(page, { 'bad.json': content });
    await see(page.getByRole('alert'), fault);
  }
});

scenario('an import applies what it has shown, and says what it could not', async () => {
  for (const name of ['FIXED', 'RACED', 'SAME']) await fill(app, name);
  const page = await importing('app');
  await review(page, { 'all.json': `[{"name":"FIXED","storage":"memory"}, {"name":"RACED","max_msgs":1}, {"name":"SAME"}, {"name":"CLASH","subjects":["same.>"]},
    {"name":"HUGE","max_msgs":9007199254740993,"max_age":"1y1ns"}, {"stream_name":"NONE","config":{"durable_name":"lost"}}]` });
  await see(page, '2 refused, 1 to update, 2 to create, 1 unchanged');
  await app.jsm.streams.update('RACED', { max_msgs: 100 });
  await applied(page, '2 failed, 2 refused, 1 created, 1 unchanged');
  for (const text of ['storage cannot be changed', 'changed it since the review', 'subjects overlap', 'There is no stream NONE']) await see(page, text);
  await picture(page, 'import-result');
  assert.equal((await app.jsm.streams.info('RACED')).config.max_msgs, 100);
  await button(page, 'Done').click();
  await button(page, 'Export').click();
  assert.match(String(await downloaded(page, button(page, 'Download'))), /"max_msgs": 9007199254740993,[^}]*"max_age": 31536000000000001/);
});

scenario('the overview lists declarations that are missing or differ', async () => {
  const declaring = await startServer({
    accounts: `accounts { APP { jetstream { streams: [{name: GONE}, {name: EDITED}] }, users: [{user: app, password: ${PASSWORD}}] } }`,
  });
  await declaring.cli('app', 'stream', 'rm', 'GONE', '--force');
  await declaring.cli('app', 'stream', 'edit', 'EDITED', '--max-msgs=7', '--force');
  const page = await openAs(declaring, 'app');
  for (const text of ['Declared stream GONE is missing', 'Declared stream EDITED differs from its declaration', '"max_msgs" is 7, declared -1']) await see(page, text);
  await picture(page, 'declarations');
  await go(page, 'streams');
  await see(page, '2 warnings');
});

scenario('the overview lists a stream that drops messages', async () => {
  const dropping = await startServer({
    accounts: `accounts { APP { jetstream { streams: [{name: FULL, max_msgs: 1, discard: new}] }, users: [{user: app, password: ${PASSWORD}}] } }`,
  });
  await dropping.cli('app', 'pub', 'FULL', 'x', '--count=3');
  const page = await openAs(dropping, 'app');
  for (const text of ['Stream FULL has dropped 2 messages', 'maximum messages exceeded']) await see(page, text);
});

scenario('an import has the permissions of its user', async () => {
  const page = await importing('reader');
  await review(page, { 'new.json': '{"name":"DENIED"}' });
  await applied(page, '1 failed');
  await see(page, 'Permissions Violation');
  await assert.rejects(app.jsm.streams.info('DENIED'), /not found/);
});
