// What an operator wants to do, against three servers. The page comes from a follower of the stream where it can.

import { PASSWORD, SECOND, fill, numbered, startCluster, take, until } from './servers.mjs';
import { button, card, dialog, downloaded, enter, go, logIn, open, openAs, openMessage, picture, review, row, scenario, see, shows, submit } from './browser.mjs';
import { Kvm } from '@nats-io/kv';
import { Objm } from '@nats-io/obj';
import assert from 'node:assert/strict';
import { headers } from '@nats-io/transport-node';

const servers = await startCluster({}, {}, {});
const [n1, n2, n3] = servers;
const app = await n1.connect();
await until(() => fill(app, 'DEAD', { num_replicas: 3 }).then(() => true));
await until(async () => (await n1.read('varz')).jetstream.meta.cluster_size === 3);

const DAY = 86_400 * SECOND;
const replicated = (name, messages, config) => fill(app, name, { num_replicas: 3, ...config }, messages);
const addConsumer = (stream, name, config) => app.jsm.consumers.add(stream, { durable_name: name, ack_policy: 'explicit', ...config });
const stored = async name => (await app.jsm.streams.info(name)).state.messages;

async function atFollower(stream, consumer = '') {
  const { leader } = (await app.jsm.streams.info(stream)).cluster;
  return openAs(servers.find(server => server.name !== leader), 'app', `streams/APP/${stream}/${consumer}`);
}

scenario('1: create a stream and look at its messages', async () => {
  const page = await openAs(n1, 'app', 'streams');
  await button(page, 'Create').click();
  await enter(page.getByRole('dialog'), { Name: 'ORDERS', Subjects: 'orders.>', 'Max age': '7', 'Max bytes': '1.5MB' });
  await button(page.getByRole('dialog'), 'Create').click();
  await see(page, 'Max age: "7" is not a duration');
  await picture(page, 'create-stream');
  await enter(page, { 'Max age': '7d' });
  await submit(page, /Create a stream/, 'Create');
  const { config } = await app.jsm.streams.info('ORDERS');
  assert.deepEqual([config.num_replicas, config.max_age, config.max_bytes], [3, 7 * DAY, 1.5 * 2 ** 20]);
  await app.js.publish('orders.new', 'the first order');
  await row(page, 'ORDERS').click();
  await see(page, 'the first order');
});

scenario('2: see the whole cluster', async () => {
  const page = await openAs(n2, 'sys', 'cluster');
  for (const { name } of servers) await row(card(page, '3 servers'), name).waitFor();
  await see(row(page, 'DEAD'), /n\d current/);
});

scenario('3: edit the configuration of a stream', async () => {
  await replicated('EDIT');
  const page = await atFollower('EDIT');
  await button(page, 'Edit').click();
  const field = dialog(page, 'Edit EDIT').getByRole('textbox');
  const before = await field.inputValue();
  assert.match(before, /"duplicate_window": "2m"/);
  for (const [age, answer] of [['"7 days"', 'is not a duration'], ['1.5', 'is not a whole number'], ['"999y"', 'is too large'], ['"1m"', 'must not be longer'], ['"7d"', 'max_age: 0 → "7d"']]) {
    await field.fill(before.replace('"max_age": 0', `"max_age": ${age}`));
    await button(page, 'Review').click();
    await see(page, answer);
  }
  await submit(page, 'Edit EDIT', 'Apply');
  assert.equal((await app.jsm.streams.info('EDIT')).config.max_age, 7 * DAY);
});

scenario('4: rewind a consumer, as far as its deliver policy allows', async () => {
  await replicated('WORK');
  await addConsumer('WORK', 'worker');
  await addConsumer('WORK', 'recent', { deliver_policy: 'new', ack_wait: DAY });
  await Promise.all(numbered(5, () => app.js.publish('work.a', 'x')));
  await Promise.all((await take(app, 'WORK', 'worker', 5)).map(message => message.ackAck()));
  await (await take(app, 'WORK', 'recent', 3))[0].ackAck();
  const page = await atFollower('WORK', 'worker');
  await page.reload();
  await button(page, 'Reset').click();
  await page.getByRole('spinbutton', { name: 'Sequence' }).fill('3');
  await submit(page, 'Reset worker?', 'Reset');
  assert.equal((await take(app, 'WORK', 'worker', 1))[0].seq, 3);
  await go(page, 'streams/APP/WORK/recent');
  await page.getByRole('heading', { name: 'recent' }).waitFor();
  await button(page, 'Reset').click();
  await see(page, 'NATS allows no other start');
  await submit(page, 'Reset recent?', 'Reset');
  assert.equal((await take(app, 'WORK', 'recent', 1))[0].seq, 2);
});

scenario('5: create a bucket and edit its keys, with history', async () => {
  const page = await openAs(n1, 'app', 'buckets');
  await button(page, 'Create').click();
  await enter(page, { Name: 'settings', TTL: '1d12h' });
  await page.getByLabel('History').press('ControlOrMeta+a');
  await page.keyboard.type('5');
  await picture(page, 'create-bucket');
  await submit(page, /Create a bucket/, 'Create');
  const kv = await new Kvm(app.js).open('settings');
  const { history, ttl, replicas } = await kv.status();
  assert.deepEqual([history, ttl, replicas], [5, 36 * 3_600_000, 3]);
  await kv.put('color', 'red');
  await row(page, 'settings').click();
  await row(page, 'color').click();
  await see(dialog(page, 'color'), 'red');
  await button(page, 'Edit').click();
  await enter(page, { Value: 'green' });
  await submit(page, 'Edit color', 'Save');
  await until(async () => (await page.locator('dialog .payload').allTextContents()).join() === 'green,red');
  await until(async () => (await kv.get('color')).string() === 'green');
});

scenario('6: create an object store and download an object', async () => {
  const page = await openAs(n1, 'app', 'buckets');
  await button(page, 'Create').click();
  await enter(page, { Name: 'files' });
  await page.getByLabel('Type').selectOption('objects');
  await submit(page, /Create a bucket/, 'Create');
  const content = Buffer.alloc(300_000, 'natrium');
  await (await new Objm(app.js).open('files')).putBlob({ name: 'report.pdf' }, content);
  await row(page, 'files').click();
  await row(page, 'report.pdf').click();
  assert.deepEqual(await downloaded(page, button(page, 'Download')), content);
});

scenario('7: search by content, header and time, and consume nothing', async () => {
  const head = headers();
  head.set('Trace-Id', 'abc-123');
  const payloads = { 2: '{"customer":"Zoë"}', 150: '{"customer":"ZO\\u00cb"}' };
  await replicated('QUEUE', numbered(200, i => ['queue.a', payloads[i] ?? `{"order":${i}}`, i % 75 ? {} : { headers: head }]), { retention: 'workqueue' });
  await addConsumer('QUEUE', 'worker');
  const page = await atFollower('QUEUE');
  const find = values => enter(page, values).then(() => button(page, 'Find').click());
  await find({ 'Payload contains': 'zoë' });
  await see(page, '2 found in 200 messages, back to #1. The search is complete.');
  await shows(page, [150, 2]);
  await picture(page, 'search');
  await find({ Header: 'trace-id:123' });
  await shows(page, [150]);
  await find({ 'Payload contains': '', 'Or from time': '2020-01-01T00:00' });
  await shows(page, [75, 150]);
  await page.reload();
  await shows(page, [75, 150]);
  await find({ 'Or from time': '2200-01-01T00:00' });
  await see(page, '0 found in 0 messages. The search is complete.');
  const { state } = await app.jsm.streams.info('QUEUE');
  assert.deepEqual([state.messages, state.consumer_count, (await app.jsm.consumers.info('QUEUE', 'worker')).num_pending], [200, 1, 200]);
});

scenario('8 and 9: choose the format of a payload, and delete one message', async () => {
  await replicated('NOTES', numbered(2, i => ['notes.a', `{"n":${i}}`]));
  const page = await atFollower('NOTES');
  await button(await openMessage(page, 1), 'Delete').click();
  await submit(page, 'Delete message 1?', 'Delete');
  await shows(page, [2]);
  assert.equal(await stored('NOTES'), 1);
  await openMessage(page, 2);
  for (const [view, text] of [['Hex', '7b 22 6e 22 3a 32 7d'], ['Raw', '{"n":2}'], ['JSON', '{"n":2}']]) {
    await button(page, view).click();
    assert.ok((await page.locator('.payload.' + view.toLowerCase()).textContent()).includes(text));
  }
});

scenario('10: send 60 dead letters back at once', async () => {
  await replicated('BILLS', numbered(60, i => ['bills.new', `bill ${i}`]));
  for (const name of ['billing', 'audit']) {
    await addConsumer('BILLS', name, { ack_wait: DAY, metadata: { 'natrium.dead_letter': 'DEAD' } });
    (await take(app, 'BILLS', name, 60)).forEach(message => message.term());
  }
  await until(async () => await stored('DEAD') === 120);
  const page = await atFollower('BILLS', 'billing');
  await button(page, 'Send all again').click();
  await see(page, '60 dead letters will go to billing alone');
  await picture(page, 'dead-letters');
  await submit(page, /Send all/, 'Send all again');
  await see(page, '60 dead letters sent again.');
  const resent = await take(app, 'BILLS', 'billing', 60);
  assert.deepEqual(resent.map(message => message.string()).sort(), numbered(60, i => `bill ${i}`).sort());
  assert.deepEqual([await stored('DEAD'), (await app.jsm.consumers.info('BILLS', 'audit')).num_pending], [60, 0]);

  // A worker that fails again must not keep the run going.
  await (await app.js.consumers.get('BILLS', 'audit')).consume({ callback: message => message.term() });
  await go(page, 'streams/APP/BILLS/audit');
  await page.getByRole('heading', { name: 'audit' }).waitFor();
  await button(page, 'Send all again').click();
  await see(page, '60 dead letters will go to audit alone');
  await submit(page, /Send all/, 'Send all again');
  await until(async () => await stored('DEAD') === 60);
  await button(page, 'Discard all').click();
  await see(page, '60 dead letters will be gone');
  await submit(page, /Discard all/, 'Discard all');
  assert.deepEqual([await stored('DEAD'), await stored('BILLS')], [0, 60]);
});

scenario('11: close a connection', async () => {
  const { nc } = await n3.connect('other', { name: 'unwanted' });
  const page = await openAs(n1, 'sys', 'connections');
  await row(page, 'unwanted').click();
  await button(page, 'Close the connection').click();
  await submit(page, 'Close unwanted?', 'Disconnect');
  await until(() => nc.isClosed());
});

scenario('12: see users and permissions, as far as the login may', async () => {
  const page = await open(n2, 'users');
  await see(page, 'Users are not shown without a login.');
  await logIn(page, 'reader');
  await see(row(page, 'reader'), '$JS.API.STREAM.MSG.GET.*');
  assert.equal(await page.locator('tbody tr').count(), 1);
  await logIn(page, 'sys');
  await page.getByRole('heading', { name: '5 users' }).waitFor();
  await see(row(page, 'alice'), '$KV.*.alice.>');
  await picture(page, 'users');
  assert.ok(!(await page.content()).includes(PASSWORD));
  await button(page, 'Disconnect sys of SYS').click();
  await row(page, 'alice').waitFor({ state: 'detached' });
  await assert.rejects(app.nc.request('$SYS.REQ.SERVER.PING.USER.LIST', '', { timeout: 30_000 }), /no responders/);
  assert.equal((await fetch(`${n2.url}/user.list`)).status, 404);
});

scenario('13: export definitions and import them into another account', async () => {
  await replicated('MOVED', [], { max_age: 365 * DAY, description: 'Größe' });
  await addConsumer('MOVED', 'keeper', { max_deliver: 4, backoff: [SECOND, 90 * SECOND], metadata: { 'natrium.dead_letter': 'DEAD' } });
  const page = await openAs(n3, 'app', 'streams');
  const exported = async () => {
    await button(page, 'Export').click();
    return String(await downloaded(page, button(page, 'Download')));
  };
  const file = await exported();
  const other = await n1.connect('other');
  await fill(other, 'MOVED', { num_replicas: 3, max_msgs: 5 });
  await logIn(page, 'other');
  await button(page, 'Import').click();
  await review(page, { 'my définitions.json': '\ufeff' + file.replaceAll('\n', '\r\n') });
  await see(page, 'max_age: not set → "365d"');
  await see(page, 'max_msgs: 5 → not set');
  await picture(page, 'import');
  assert.deepEqual(await other.jsm.streams.names().next(), ['MOVED']);
  await button(page, 'Apply').click();
  await until(() => page.getByText(/^1 updated, \d+ created$/).count());
  await button(page, 'Done').click();
  assert.deepEqual((await other.jsm.consumers.info('MOVED', 'keeper')).config.backoff, [SECOND, 90 * SECOND]);
  assert.equal(await exported(), file);
  await button(page, 'Import').click();
  await review(page, { 'again.json': file });
  await see(page, /^\d+ unchanged$/);
});

scenario('14: see earlier rates', async () => {
  const samples = async () => (await n1.read('historyz')).samples;
  const { in_msgs: before } = await until(async () => (await samples()).at(-1));
  numbered(50_000, () => app.nc.publish('past', ''));
  await until(async () => (await samples()).some(one => one.in_msgs >= before + 50_000 && one.time < Date.now() - 1500));
  const page = await open(n1);
  await card(page, 'Bytes').locator('canvas').waitFor();
  const rates = await page.evaluate(async () => (await import('./dashboard/server.js')).live.series.inMsgs);
  assert.ok(Math.max(...rates) > 500, String(rates));
});

scenario('15: see resources', async () => {
  const page = await open(n3, 'server');
  for (const name of ['Heap', 'Disk', 'JetStream files']) await see(card(page, 'Resources').getByRole('listitem').filter({ hasText: name }), /B of [\d.]+ [MGTP]B/);
  await see(row(page, 'none of its keys is configured'), 'not started');
});
