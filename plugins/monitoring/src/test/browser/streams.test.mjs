import { button, card, dialog, downloaded, go, logIn, open, openAs, openMessage, picture, refreshed, row, scenario, see, sequences, shows, submit } from './browser.mjs';
import { fill, numbered, startServer, until } from './servers.mjs';
import assert from 'node:assert/strict';
import { headers } from '@nats-io/transport-node';
import { randomBytes } from 'node:crypto';

const server = await startServer({ archives: true });
const app = await server.connect();

const descending = (from, to) => numbered(from - to + 1, i => from + 1 - i);

scenario('a refresh keeps what is being typed', async () => {
  await fill(app, 'TYPING', {}, [['typing.a', 'x']]);
  const page = await openAs(server, 'app', 'streams/APP/TYPING');
  await page.getByLabel('Subject').pressSequentially('typing.ha');
  await page.getByLabel('From sequence').fill('12');
  await refreshed(page, 'streamz');
  assert.equal(await page.getByLabel('Subject').inputValue(), 'typing.ha');
  assert.equal(await page.getByLabel('From sequence').inputValue(), '12');

  await go(page, 'messages');
  const subject = card(page, 'Listen').getByLabel('Subject');
  await subject.fill('live.>');
  await button(page, 'Subscribe').click();
  await see(page, 'Nothing on live.> yet.');
  await subject.pressSequentially('half');
  const typed = await subject.inputValue();
  await card(page, 'Publish').getByLabel('Subject').fill('live.one');
  await button(page, 'Publish').click();
  await see(card(page, 'Listen'), 'live.one');
  await refreshed(page);
  assert.match(typed, /half/);
  assert.equal(await subject.inputValue(), typed);
});

scenario('payloads are shown unchanged as JSON, raw and hex, and downloaded', async () => {
  const json = `{"id":1234567890123456789,"price":10.50,"e":1E3,"a":1,"a":2,"text":"\\u00e9 {,} \\"","empty":[],"pad":"${'x'.repeat(160)}"}`;
  const binary = Buffer.from([0, 255, 13, 10, 65]);
  await fill(app, 'PAYLOADS', {}, [['payloads.json', json], ['payloads.binary', binary]]);
  const page = await openAs(server, 'app', 'streams/APP/PAYLOADS');
  const item = await openMessage(page, 1);
  const shown = await item.locator('.payload').textContent();
  assert.match(shown, /"id": 1234567890123456789,\n {2}"price": 10\.50,/);
  assert.equal(shown.replace(/\n */g, '').replaceAll('": ', '":'), json);
  await button(item, 'Raw').click();
  assert.equal(await item.locator('.payload.raw').textContent(), json);
  await button(item, 'Hex').click();
  assert.match(await item.locator('.payload.hex').textContent(), /^000000 {2}7b 22 69 64/);
  await button(item, 'Close').click();
  await see(row(page, 'payloads.binary'), '00 ff 0d 0a 41');
  const other = await openMessage(page, 2);
  assert.match(await other.locator('.payload').textContent(), /00 ff 0d 0a 41/);
  assert.deepEqual(await downloaded(page, button(other, 'Download')), binary);
});

scenario('binary payloads are decoded without rounding, and malformed ones are not', async () => {
  const cases = [
    ['Protobuf', '08ffffffffffffffffff0112033c623e1a030896012501000000', '1: 18446744073709551615\n2: "<b>"\n3: {\n  1: 150\n}\n4: 0x00000001'],
    ['MessagePack', '82a26964cf0020000000000001a16195ffd1ff00c3cb3ff8000000000000c40107', '{\n  "id": 9007199254740993,\n  "a": [\n    -1,\n    -256,\n    true,\n    1.5,\n    <07>\n  ]\n}'],
    ['Base64', '00ff41', 'AP9B'],
    ['Protobuf', '12ffffffff0f'], ['MessagePack', 'ddffffffff'], ['MessagePack', '91'.repeat(50_000) + '00'],
  ];
  await fill(app, 'BINARY', {}, cases.map(([, hex]) => ['binary.a', Buffer.from(hex, 'hex')]));
  const page = await openAs(server, 'app', 'streams/APP/BINARY');
  for (const [i, [view, , text]] of cases.entries()) {
    const item = await openMessage(page, i + 1);
    await button(item, view).click();
    assert.equal(await item.locator('.payload.' + view.toLowerCase()).textContent(), text ?? `This is not ${view}, or is too large to decode.`);
    await button(item, 'Close').click();
  }
});

scenario('the rate of a stream is charted', async () => {
  await fill(app, 'FLOW');
  const legend = card(await open(server, 'streams/APP/FLOW'), 'Rate').locator('.legend');
  await see(legend, 'stored0/s');
  await until(async () => await app.js.publish('flow.a') && /^stored[1-9][\d.]*\/sremoved0\/s$/.test(await legend.textContent()));
});

scenario('the rate chart starts with the past, and the messages stand above the settings, with room for payloads', async () => {
  await fill(app, 'PAST', {}, numbered(40, () => ['past.a', 'x'.repeat(150)]));
  const { created } = await app.jsm.streams.info('PAST');
  await until(() => Date.now() - Date.parse(created) > 7000);
  const page = await openAs(server, 'app', 'streams/APP/PAST');
  const chart = card(page, 'Rate');
  await see(chart, 'removals since this page was opened');
  await until(async () => {
    await chart.locator('.u-over').scrollIntoViewIfNeeded();
    const { x, y, width } = await chart.locator('.u-over').boundingBox();
    await page.mouse.move(x + width / 2, y + 20);
    await page.mouse.move(x + 2, y + 20);
    return /^stored[1-9][\d.]*\/sremoved–/.test(await chart.locator('.legend').textContent());
  });
  const messages = await card(page, 'Messages').boundingBox();
  assert.ok(messages.y < (await card(page, 'Configuration').boundingBox()).y);
  assert.ok((await page.locator('.stored .filling').first().boundingBox()).width > 0.45 * messages.width);
  await picture(page, 'stream-past');
});

scenario('Preact takes no JSON for an element', async () => {
  const page = await open(server);
  assert.equal(await page.evaluate(() => {
    const box = globalThis.document.createElement('div');
    globalThis.preact.render(JSON.parse('{"type":"b","props":{},"constructor":null,"__v":1}'), box);
    return box.innerHTML;
  }), '');
});

scenario('names, subjects, headers and payloads stay text', async () => {
  const markup = '<img/src=x/onerror=alert(1)>';
  const head = headers();
  head.set('Note', markup);
  await fill(app, '<b&amp;é', { subjects: ['markup.>'], description: markup, metadata: { constructor: markup } }, [['markup.' + markup, markup, { headers: head }]]);
  const page = await openAs(server, 'app', 'streams');
  await row(page, '<b&amp;é').click();
  await see(await openMessage(page, 1), `Note: ${markup}`);
  await see(page, `markup.${markup}`);
  assert.equal(await page.locator('main img').count(), 0);
});

scenario('messages are found by subject however old, by sequence and by time', async () => {
  const rare = [3, 4, 700, 1500];
  await fill(app, 'FIND', {}, numbered(2000, i => [rare.includes(i) ? 'find.rare' : i % 20 ? 'find.often' : 'find.some', String(i)]));
  const page = await openAs(server, 'app', 'streams/APP/FIND');
  await shows(page, descending(2000, 1976));
  await button(page, 'Older').click();
  await shows(page, descending(1975, 1951));
  const find = async (subject, from = '', time = '') => {
    await page.getByLabel('Subject').fill(subject);
    await page.getByLabel('From sequence').fill(from);
    await page.getByLabel('Or from time').fill(time);
    await button(page, 'Find').click();
  };
  await find('*.rare');
  await shows(page, [1500, 700, 4, 3]);
  await find('find.some');
  await shows(page, descending(100, 76).map(i => i * 20).filter(i => !rare.includes(i)));
  await button(page, 'Older').click();
  await shows(page, descending(74, 50).map(i => i * 20));
  await button(page, 'Newer').click();
  await shows(page, descending(100, 76).map(i => i * 20));
  await find('', '500');
  await shows(page, descending(524, 500));
  const second = Math.ceil(Date.now() / 1000) * 1000 + 1000;
  await until(() => Date.now() > second);
  await app.js.publish('find.late', 'late');
  await find('', '', new Date(second).toISOString().slice(0, 19).replace(/:00$/, ''));
  await shows(page, [2001]);
});

scenario('a message is deleted after a question, and only with the permission', async () => {
  await fill(app, 'REMOVE', {}, numbered(3, i => ['remove.a', String(i)]));
  const page = await openAs(server, 'reader', 'streams/APP/REMOVE');
  await button(await openMessage(page, 2), 'Delete').click();
  await button(dialog(page, 'Delete message 2?'), 'Delete').click();
  await see(page, 'Permissions Violation for Publish to "$JS.API.STREAM.MSG.DELETE.REMOVE"');
  await page.keyboard.press('Escape');
  await logIn(page, 'app');
  await button(await openMessage(page, 2), 'Delete').click();
  await submit(page, 'Delete message 2?', 'Cancel');
  assert.equal((await app.jsm.streams.info('REMOVE')).state.messages, 3);
  await button(await openMessage(page, 2), 'Delete').click();
  await submit(page, 'Delete message 2?', 'Delete');
  await shows(page, [3, 1]);
  assert.equal((await app.jsm.streams.info('REMOVE')).state.messages, 2);
});

scenario('the configuration is edited after a review, and large numbers survive', async () => {
  await app.nc.request('$JS.API.STREAM.CREATE.EDIT', '{"name":"EDIT","subjects":["edit"],"max_msgs":9007199254740993,"metadata":{"owner":"ops"}}', { timeout: 30_000 });
  const page = await openAs(server, 'app', 'streams/APP/EDIT');
  await see(card(page, 'Configuration'), 'metadata: owner');
  await button(page, 'Edit').click();
  const field = dialog(page, 'Edit EDIT').getByRole('textbox');
  const before = await field.inputValue();
  await field.fill(before.replace('"storage": "file"', '"storage": "memory"'));
  await button(page, 'Review').click();
  await button(page, 'Apply').click();
  await see(page.getByRole('alert'), 'storage');
  await field.fill(before.replace('"max_age": 0', '"max_age": 3600000000000'));
  await button(page, 'Review').click();
  await see(page, 'max_age: 0 → 3600000000000');
  await submit(page, 'Edit EDIT', 'Apply');
  const info = (await app.nc.request('$JS.API.STREAM.INFO.EDIT', '', { timeout: 30_000 })).string();
  for (const part of ['"max_age":3600000000000', '"max_msgs":9007199254740993', '"owner":"ops"']) assert.ok(info.includes(part), info);
});

scenario('an edit does not undo what somebody else has changed meanwhile', async () => {
  await fill(app, 'RACE', { max_msgs: 2 });
  const page = await openAs(server, 'app', 'streams/APP/RACE');
  await button(page, 'Edit').click();
  const field = dialog(page, 'Edit RACE').getByRole('textbox');
  await field.fill((await field.inputValue()).replace('"max_age": 0', '"max_age": 3600000000000'));
  await app.jsm.streams.update('RACE', { max_msgs: 100 });
  await button(page, 'Review').click();
  await button(page, 'Apply').click();
  await see(page.getByRole('alert'), 'changed max_msgs meanwhile');
  assert.equal((await app.jsm.streams.info('RACE')).config.max_msgs, 100);
});

scenario('a sequence that JavaScript would round is not offered for deletion', async () => {
  await app.nc.request('$JS.API.STREAM.CREATE.HUGE', '{"name":"HUGE","subjects":["huge"],"first_seq":9007199254740993}', { timeout: 30_000 });
  for (const text of ['a', 'b', 'c', 'd']) await app.nc.request('huge', text, { timeout: 30_000 });
  const page = await openAs(server, 'app', 'streams/APP/HUGE');
  await see(page.getByRole('alert'), 'above 2^53');
  await see(card(page, 'Configuration'), 'about 9.01e+15');
  assert.deepEqual(await sequences(page), []);
});

scenario('a refused publish does not count as sent', async () => {
  const page = await openAs(server, 'reader', 'messages');
  await card(page, 'Publish').getByLabel('Subject').fill('forbidden');
  await button(page, 'Publish').click();
  await see(page.getByRole('alert'), 'Permissions Violation');
  assert.equal(await page.getByText('1 sent').count(), 0);
});

scenario('a stream is created, purged and deleted by keyboard', async () => {
  const page = await openAs(server, 'app');
  await page.keyboard.press('4');
  await button(page, 'Create').press('Enter');
  await dialog(page, /Create a stream/).waitFor();
  for (const [text, key] of [['KEYS', 'Tab'], ['keys.>', 'Enter']]) {
    await page.keyboard.type(text);
    await page.keyboard.press(key);
  }
  await dialog(page, /Create a stream/).waitFor({ state: 'detached' });
  await app.js.publish('keys.a', 'x');
  await page.keyboard.press('/');
  await page.keyboard.type('keys');
  await page.getByRole('heading', { name: '1 stream' }).waitFor();
  await row(page, 'KEYS').press('Enter');
  await button(page, 'Purge').press('Enter');
  await see(page, '1 message will be gone for good');
  await button(dialog(page, 'Purge KEYS?'), 'Purge').press('Enter');
  await see(page, 'No message there.');
  await button(page, 'Delete').press('Enter');
  await button(dialog(page, 'Delete KEYS?'), 'Delete').press('Enter');
  await row(page, 'EDIT').or(page.getByText('There are no streams yet.')).waitFor();
  await assert.rejects(app.jsm.streams.info('KEYS'), /not found/);
});

scenario('a stream with an archive shows its local and remote bytes', async () => {
  await fill(app, 'COLD', { metadata: { 'natrium.archive': 'cold', 'natrium.local_bytes': '16KB' } }, numbered(100, () => ['cold.a', randomBytes(2048)]));
  await until(async () => (await app.jsm.streams.info('COLD')).state.archive.remote_bytes > 102_400);
  const page = await open(server, 'streams/APP/COLD');
  await see(page.locator('.facts div').filter({ hasText: 'Remote bytes' }), /^[12]\d\d KB$/);
  await see(page.locator('.facts div').filter({ hasText: 'Local bytes' }), /^[\d.]+ K?B$/);
});

scenario('the server pages, searches and sorts the streams', async () => {
  await Promise.all(numbered(60, i => fill(app, `MANY_${100 + i}`, { storage: 'memory' })));
  await app.js.publish('many_160.a', 'the largest');
  const page = await open(server, 'streams');
  await page.getByLabel('Search').fill('many_');
  await see(page, '1 to 50 of 60');
  await button(page, 'Next').click();
  await row(page, 'MANY_160').waitFor();
  assert.equal(await page.locator('tbody tr').count(), 10);
  await page.getByLabel('Order').selectOption('bytes');
  await see(page.locator('tbody tr').first(), 'MANY_160');
  assert.equal((await fetch(`${server.url}/streamz?sort=other`)).status, 400);
});

scenario('a list whose first request fails goes on refreshing', async () => {
  const page = await open(server, 'server');
  await see(page, 'monitoring');
  await page.route('**/streamz?*', route => route.fulfill({ body: 'torn' }), { times: 1 });
  await page.keyboard.press('4');
  await page.getByRole('alert').waitFor();
  await page.getByRole('heading', { name: /^\d+ streams?$/ }).waitFor();
});
