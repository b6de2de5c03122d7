import { button, dialog, downloaded, logIn, open, openAs, row, scenario, see, submit } from './browser.mjs';
import { numbered, startServer, until } from './servers.mjs';
import { Kvm } from '@nats-io/kv';
import { Objm } from '@nats-io/obj';
import assert from 'node:assert/strict';

const server = await startServer();
const app = await server.connect();

const pattern = (length, step) => Buffer.from(numbered(length, i => i * step % 251));

async function upload(page, name, buffer) {
  await button(page, 'Upload').click();
  await page.getByLabel('File').setInputFiles({ name, buffer, mimeType: 'application/octet-stream' });
}

scenario('keys are paged and searched in the server', async () => {
  const kv = await new Kvm(app.js).create('users');
  await Promise.all(numbered(120, i => kv.put(`user.${1000 + i}`, `value ${i}`)));
  await kv.put('zone.Last', 'z');
  const page = await openAs(server, 'app', 'buckets');
  await row(page, 'users').click();
  await see(page, '1 to 50 of 121');
  await button(page, 'Next').click();
  await see(row(page, 'user.1051'), 'value 51');
  await page.getByLabel('Search keys').fill('last');
  await row(page, 'zone.Last').waitFor();
  await page.getByLabel('Search keys').fill('user');
  await page.getByRole('heading', { name: '120 keys' }).waitFor(); // the bucket's name is no part of a key
  await page.getByLabel('Search keys').fill('*.1120');
  await page.getByRole('heading', { name: '1 key' }).waitFor();
  const { state, total } = (await app.nc.request('$JS.API.STREAM.INFO.KV_users',
    '{"subjects_filter":"$KV.users.>","subjects_search":"R.11","subjects_limit":2,"offset":1}', { timeout: 30_000 })).json();
  assert.deepEqual([total, Object.keys(state.subjects)], [21, ['$KV.users.user.1101', '$KV.users.user.1102']]);
});

scenario('a key is added, edited, deleted and purged, and shows its history', async () => {
  const kv = await new Kvm(app.js).create('settings', { history: 5 });
  const page = await openAs(server, 'app', 'buckets/APP/KV_settings');
  await button(page, 'Add').click();
  await page.getByLabel('Key', { exact: true }).fill('ui/color');
  await page.getByLabel('Value').fill('blue\nsky');
  await submit(page, 'Add a key', 'Save');
  assert.equal((await kv.get('ui/color')).string(), 'blue\nsky');

  await row(page, 'ui/color').press('Enter');
  await button(page, 'Edit').click();
  await page.getByLabel('Value').fill('green');
  await kv.put('ui/color', 'red');
  await button(page, 'Save').click();
  await see(page, 'was changed meanwhile');
  assert.equal((await kv.get('ui/color')).string(), 'red');
  await page.keyboard.press('Escape');
  await button(dialog(page, 'ui/color'), 'Close').click();

  await row(page, 'ui/color').click();
  await see(dialog(page, 'ui/color'), 'red');
  await button(page, 'Edit').click();
  await page.getByLabel('Value').fill('green');
  await submit(page, 'Edit ui/color', 'Save');
  await until(async () => (await page.locator('dialog .payload').allTextContents()).join() === 'green,red,blue\nsky');
  await button(page, 'Delete').click();
  await submit(page, 'Delete ui/color?', 'Delete');
  assert.equal((await kv.get('ui/color')).operation, 'DEL');
  await see(dialog(page, 'ui/color'), 'deleted');
  await button(page, 'Purge').click();
  await submit(page, 'Purge ui/color?', 'Purge');
  assert.equal((await kv.get('ui/color')).operation, 'PURGE');
  assert.equal((await app.jsm.streams.info('KV_settings')).state.messages, 1);
});

scenario('a user with read limits sees its own keys alone', async () => {
  const kv = await new Kvm(app.js).create('profiles');
  await kv.put('alice.city', 'Oslo');
  await kv.put('bob.city', 'Rome');
  const page = await logIn(await open(server, 'buckets/APP/KV_profiles'), 'alice', '_INBOX_alice');
  await see(page, 'no permission to read');
  await page.getByLabel('Search keys').fill('alice.>');
  await see(row(page, 'alice.city'), 'Oslo');
  assert.equal(await page.getByText('bob.city').count(), 0);
});

scenario('objects are uploaded, replaced, searched, downloaded and deleted', async () => {
  const store = await new Objm(app.js).create('files');
  const [theirs, first, second] = [pattern(300_000, 3), pattern(1_300_000, 5), pattern(10, 7)];
  await store.putBlob({ name: 'from a client, größe.bin' }, theirs);
  const page = await openAs(server, 'app', 'buckets/APP/OBJ_files');
  await upload(page, 'large?>.bin', first);
  await submit(page, 'Upload an object', 'Upload');
  assert.deepEqual(Buffer.from(await store.getBlob('large?>.bin')), first);
  await upload(page, 'large?>.bin', second);
  await button(dialog(page, 'Upload an object'), 'Upload').click();
  await submit(page, 'Upload an object', 'Replace');
  assert.deepEqual(Buffer.from(await store.getBlob('large?>.bin')), second);
  assert.ok((await app.jsm.streams.info('OBJ_files')).state.bytes < 400_000, 'the replaced chunks are purged');

  await page.getByLabel('Search objects').fill('CLIENT');
  await page.getByRole('heading', { name: '1 object' }).waitFor();
  await row(page, 'from a client, größe.bin').click();
  assert.deepEqual(await downloaded(page, button(page, 'Download')), theirs);
  await button(page, 'Delete').click();
  await submit(page, /^Delete from/, 'Delete');
  assert.deepEqual((await store.list()).map(one => one.name), ['large?>.bin']);
  assert.ok((await app.jsm.streams.info('OBJ_files')).state.bytes < 10_000);
});

scenario('an upload that does not fit leaves nothing, and a damaged object is not downloaded', async () => {
  const store = await new Objm(app.js).create('small', { max_bytes: 400_000 });
  const page = await openAs(server, 'app', 'buckets/APP/OBJ_small');
  await upload(page, 'large', pattern(900_000, 3));
  await button(dialog(page, 'Upload an object'), 'Upload').click();
  await see(page, 'maximum bytes exceeded');
  assert.equal((await app.jsm.streams.info('OBJ_small')).state.messages, 0);
  await page.keyboard.press('Escape');
  await store.putBlob({ name: 'torn' }, pattern(200_000, 3));
  await app.jsm.streams.deleteMessage('OBJ_small', (await app.jsm.streams.info('OBJ_small')).state.first_seq);
  await button(page, 'Refresh').click();
  await row(page, 'torn').click();
  await button(page, 'Download').click();
  await see(page, 'does not match its size or digest');
});

for (const [code, description] of [[10008, 'JetStream system temporarily unavailable'], [10077, 'the store has stopped; the message may have been stored']]) {
  scenario(`an object keeps its chunks if its description is stored in spite of error ${code}`, async () => {
    const store = await new Objm(app.js).create(`doubt${code}`);
    const page = await open(server, `buckets/APP/OBJ_doubt${code}`);
    const error = JSON.stringify({ error: { code: 503, err_code: code, description } });
    const pubAckOfDescription = /\d+\r\n\{"stream":"OBJ_doubt\d+", ?"seq":2\}/;
    await page.routeWebSocket(/./, socket => socket.connectToServer().onMessage(frame =>
      socket.send(Buffer.from(String(frame).replace(pubAckOfDescription, `${error.length}\r\n${error}`)))));
    await page.reload();
    await logIn(page, 'app');
    await upload(page, 'notes.txt', Buffer.from('kept'));
    await button(dialog(page, 'Upload an object'), 'Upload').click();
    await see(page, description);
    assert.equal((await app.jsm.streams.info(`OBJ_doubt${code}`)).state.messages, 2);
    assert.equal(String(Buffer.from(await store.getBlob('notes.txt'))), 'kept');
  });
}

scenario('versions of an object are listed, downloaded, restored and removed', async () => {
  const store = await new Objm(app.js).create('docs', { metadata: { 'natrium.versions': '3' } });
  await store.putBlob({ name: 'notes.txt' }, Buffer.from('first'));
  const page = await openAs(server, 'app', 'buckets/APP/OBJ_docs');
  await upload(page, 'notes.txt', Buffer.from('second'));
  await button(dialog(page, 'Upload an object'), 'Upload').click();
  await submit(page, 'Upload an object', 'Replace');
  await row(page, 'notes.txt').click();
  await see(page, '2 versions');
  assert.equal(String(await downloaded(page, page.getByRole('button', { name: /^Download version/ }).last())), 'first');
  await page.getByRole('button', { name: /^Restore version/ }).click();
  await submit(page, /^Restore version/, 'Restore');
  assert.equal(String(Buffer.from(await store.getBlob('notes.txt'))), 'first');
  await dialog(page, 'notes.txt').getByRole('row').filter({ hasText: '6 B' }).getByRole('button', { name: /^Remove version/ }).click();
  await submit(page, /^Remove version/, 'Remove');
  await page.getByRole('heading', { name: '1 version' }).waitFor();
  assert.equal(String(Buffer.from(await store.getBlob('notes.txt'))), 'first');
});
