// An action affects what the page has shown, and the page says only what the server has confirmed.

import { PASSWORD, fill, numbered, startServer, until } from './servers.mjs';
import { button, card, dialog, downloaded, enter, go, logIn, open, openAs, openMessage, refreshed, row, scenario, see, shows, submit } from './browser.mjs';
import { Kvm } from '@nats-io/kv';
import { Objm } from '@nats-io/obj';
import assert from 'node:assert/strict';
import { headers } from '@nats-io/transport-node';
import { randomBytes } from 'node:crypto';

/** Node.DOCUMENT_POSITION_FOLLOWING */
const FOLLOWING = 4;

const server = await startServer();
const app = await server.connect();

const state = async name => (await app.jsm.streams.info(name)).state;
const text = async (store, name) => Buffer.from(await store.getBlob(name)).toString();
const top = page => page.getByRole('dialog').last();

async function chooseFile(page, name, buffer) {
  await button(page, 'Upload').click();
  await page.getByLabel('File').setInputFiles({ name, mimeType: 'application/octet-stream', buffer });
  await button(top(page), 'Upload').click();
}

/** Lets the page's socket send so many bytes, and holds the rest until the returned function is called. */
async function throttle(page, limit) {
  await page.evaluate(allowed => {
    const { send } = WebSocket.prototype;
    const held = [];
    let left = allowed;
    WebSocket.prototype.send = function (data) {
      if ((left -= data.length) > 0) send.call(this, data);
      else held.push(() => send.call(this, data));
    };
    globalThis.release = () => {
      WebSocket.prototype.send = send;
      held.forEach(one => one());
    };
  }, limit);
  return () => page.evaluate(() => globalThis.release());
}

scenario('Cancel stops an upload, and the chunks of a reloaded page are removed', async () => {
  const store = await new Objm(app.js).create('films');
  await store.putBlob({ name: 'a' }, Buffer.from('old'));
  const page = await openAs(server, 'app', 'buckets/APP/OBJ_films');
  const begin = async () => {
    const release = await throttle(page, 2 << 20);
    await chooseFile(page, 'a', randomBytes(8 << 20));
    await button(top(page), 'Replace').click();
    await page.getByRole('progressbar', { name: 'Upload' }).waitFor();
    await until(async () => (await state('OBJ_films')).messages > 9);
    return release;
  };
  const release = await begin();
  await button(top(page), 'Cancel').click();
  await release();
  await until(async () => (await state('OBJ_films')).messages === 2);
  assert.equal(await text(store, 'a'), 'old');
  await begin();
  await page.reload();
  await see(page, 'The chunks of 1 unfinished upload were removed.');
  assert.deepEqual([(await state('OBJ_films')).messages, await text(store, 'a')], [2, 'old']);
});

scenario('a replaced object keeps its description, and one that somebody else has replaced stays', async () => {
  const store = await new Objm(app.js).create('papers');
  const head = headers();
  head.set('Owner', 'legal');
  await store.putBlob({ name: 'a', description: 'The contract', headers: head, metadata: { year: '2026' } }, Buffer.from('one'));
  await store.putBlob({ name: 'b' }, Buffer.from('b'));
  const page = await openAs(server, 'app', 'buckets/APP/OBJ_papers');
  await button(page, 'Versions').click();
  await enter(page, { 'Former versions': '2' });
  await submit(page, 'Keep versions', 'Save');
  assert.equal((await app.jsm.streams.info('OBJ_papers')).config.metadata['natrium.versions'], '2');
  await chooseFile(page, 'a', Buffer.from('two'));
  await submit(page, 'Upload an object', 'Replace');
  const info = await store.info('a');
  assert.deepEqual([info.description, info.headers.get('Owner'), info.metadata, await text(store, 'a')], ['The contract', 'legal', { year: '2026' }, 'two']);

  await chooseFile(page, 'a', Buffer.from('mine'));
  await button(top(page), 'Replace').waitFor();
  await store.putBlob({ name: 'a' }, Buffer.from('three'));
  await button(top(page), 'Replace').click();
  await see(top(page), 'a was changed meanwhile');
  await button(top(page), 'Cancel').click();
  await page.getByRole('cell', { name: 'a', exact: true }).click();
  await button(page, 'Delete').click();
  await store.putBlob({ name: 'a' }, Buffer.from('four'));
  await button(top(page), 'Delete').click();
  await see(top(page), 'a was changed meanwhile');
  assert.equal(await text(store, 'a'), 'four');
  await go(page, 'buckets/APP/OBJ_papers');
  await store.delete('b');
  await page.getByRole('heading', { name: '1 object, and 1 deleted' }).waitFor();
});

scenario('a large object is downloaded in batches, also by a user who may not get directly', async () => {
  const content = randomBytes(20 << 20);
  await (await new Objm(app.js).create('large')).putBlob({ name: 'a' }, content);
  for (const user of ['app', 'reader']) {
    const page = await openAs(server, user, 'buckets/APP/OBJ_large');
    await page.getByRole('cell', { name: 'a', exact: true }).click();
    await button(page, 'Download').waitFor();
    const requests = async () => (await server.read('connz?auth=1')).connections.findLast(one => one.authorized_user === user && one.name === 'dashboard').in_msgs;
    const before = await requests();
    assert.ok((await downloaded(page, button(page, 'Download'))).equals(content));
    assert.equal(await requests() - before < 80, user === 'app');
  }
});

scenario('a key that was changed meanwhile is shown, and the typed value stays', async () => {
  const store = await new Kvm(app.js).create('prefs');
  await store.put('color', 'red');
  const page = await openAs(server, 'app', 'buckets/APP/KV_prefs/color');
  await button(page, 'Edit').click();
  await enter(top(page), { Value: 'typed' });
  await page.mouse.click(2, 2);
  await store.put('color', 'theirs');
  await button(top(page), 'Save').click();
  await see(dialog(page, 'Edit color'), 'theirs');
  assert.equal((await store.get('color')).string(), 'theirs');
  await submit(page, 'Edit color', 'Overwrite');
  assert.equal((await store.get('color')).string(), 'typed');
  await store.delete('color');
  await go(page, 'buckets/APP/KV_prefs');
  await page.getByRole('heading', { name: '0 keys, and 1 deleted' }).waitFor();
});

scenario('a stream that was created again keeps its messages, and a purge those that it has not counted', async () => {
  await fill(app, 'AGAIN', {}, [['again.a', 'old']]);
  const page = await openAs(server, 'app', 'streams/APP/AGAIN');
  await button(await openMessage(page, 1), 'Delete').click();
  await app.jsm.streams.delete('AGAIN');
  await fill(app, 'AGAIN', {}, [['again.a', 'new']]);
  await button(top(page), 'Delete').click();
  await see(top(page), 'is another one now');
  await button(top(page), 'Cancel').click();
  await see(page.locator('.stored'), 'new');
  await button(page, 'Purge').click();
  await app.js.publish('again.a', 'later');
  await submit(page, 'Purge AGAIN?', 'Purge');
  await shows(page, [2]);
});

scenario('search results follow a purge, and say that there are newer messages', async () => {
  await fill(app, 'HAY', {}, numbered(2, () => ['hay.a', 'needle']));
  const page = await openAs(server, 'app', 'streams/APP/HAY');
  await enter(page, { 'Payload contains': 'needle' });
  await button(page, 'Find').click();
  await see(page, 'The search is complete.');
  await app.jsm.streams.purge('HAY', { seq: 2 });
  await app.js.publish('hay.a', 'needle');
  await see(page, '1 of them is gone. 1 newer message not searched.');
  await shows(page, [2]);
});

scenario('what exists is not created again, and a blank subject is refused', async () => {
  const page = await openAs(server, 'app', 'streams');
  const create = async subjects => {
    await enter(top(page), { Name: 'TWICE', Subjects: subjects });
    await button(top(page), 'Create').click();
  };
  await button(page, 'Create').click();
  await create(' ');
  await see(top(page), 'Enter at least one subject.');
  await create('twice');
  await row(page, 'TWICE').waitFor();
  await button(page, 'Create').click();
  await create('twice');
  await see(top(page), 'TWICE exists already.');
});

scenario('a publish and a subscription show what the server has said', async () => {
  await fill(app, 'ONE', { max_msgs: 1, discard: 'new' });
  const page = await openAs(server, 'app', 'messages');
  const [publisher, listener] = [card(page, 'Publish in APP'), card(page, 'Listen')];
  await publisher.getByLabel('Subject').fill('one.a');
  await page.keyboard.press('Enter');
  await see(publisher, 'Stored in ONE as message 1.');
  await page.keyboard.press('Enter');
  await see(publisher, 'maximum messages exceeded');
  await publisher.getByText('Headers').click();
  await enter(publisher, { Subject: 'plain', Headers: 'no colon' });
  await button(page, 'Publish').click();
  await see(publisher, '"no colon" is no header');
  await see(publisher, '1 sent');
  await listener.getByLabel('Subject').fill('foo..bar');
  await button(page, 'Subscribe').click();
  await see(listener, 'Invalid Subject');
  await logIn(page, 'alice', '_INBOX_alice');
  await listener.getByLabel('Subject').fill('secret');
  await button(page, 'Subscribe').click();
  await see(listener, 'Permissions Violation for Subscription');
});

scenario('the user chooses the account, and data leaves the page with its login', async () => {
  app.nc.subscribe('ask', { callback: (_, request) => request.respond('private answer') });
  const page = await logIn(await openAs(server, 'app', 'streams'), 'other');
  await button(page, 'Create').click();
  await enter(top(page), { Name: 'CHOSEN', Subjects: 'chosen' });
  await top(page).getByLabel('Account').selectOption('APP');
  await submit(page, 'Create a stream in APP', 'Create');
  assert.equal((await state('CHOSEN')).messages, 0);
  await go(page, 'messages');
  await card(page, 'Listen').getByLabel('Subject').fill('ask');
  await button(page, 'Subscribe').click();
  await enter(card(page, 'Publish in APP'), { Subject: 'ask', Payload: 'private question' });
  await button(page, 'Request').click();
  await see(page, 'private answer');
  await see(card(page, 'Listen'), 'private question');
  await button(page, 'Disconnect app of APP').click();
  await card(page, 'Publish in OTHER').waitFor();
  assert.doesNotMatch(await page.content(), /private/);
});

scenario('a publisher leads the busiest connections, and ages do not depend on the clock of the browser', async () => {
  const idle = await Promise.all(numbered(70, () => server.connect()));
  await Promise.all(idle.map(({ nc }) => (nc.subscribe('once'), nc.flush())));
  app.nc.publish('once');
  const { nc } = await server.connect('app', { name: 'firehose' });
  const timer = setInterval(() => numbered(100, () => nc.publish('nobody')), 50);
  try {
    const page = await open(server);
    await see(card(page, 'Busiest connections').getByRole('listitem').first(), 'firehose');
    await page.evaluate(() => {
      const { now } = Date;
      Date.now = () => now() + 3 * 86_400_000;
    });
    await refreshed(page);
    await see(page.locator('header.top'), /up \d+[ms]/);
  } finally {
    clearInterval(timer);
  }
});

scenario('the main jobs work with the keyboard alone', async () => {
  const page = await open(server);
  const { keyboard } = page;
  const reach = async target => {
    await target.waitFor();
    await until(async () => {
      const position = await target.evaluate(element => element.ownerDocument.activeElement.compareDocumentPosition(element));
      return position === 0 || keyboard.press(position & FOLLOWING ? 'Tab' : 'Shift+Tab');
    }, 30);
  };
  const press = async target => {
    await reach(target);
    await keyboard.press('Enter');
  };
  const type = async (field, value) => {
    await reach(field);
    await keyboard.type(value);
  };
  await press(button(page, 'Connect'));
  await top(page).waitFor();
  assert.ok(!(await server.read('connz?state=closed')).connections.some(one => one.reason === 'Authentication Failure'));
  await type(page.getByLabel('User', { exact: true }), 'other');
  await type(page.getByLabel('Password', { exact: true }), PASSWORD + '\n');
  await top(page).waitFor({ state: 'detached' });
  await keyboard.press('4');
  await press(button(page, 'Create'));
  await type(top(page).getByLabel('Name'), 'TYPED');
  await type(top(page).getByLabel('Subjects'), 'typed\n');
  await top(page).waitFor({ state: 'detached' });
  await keyboard.press('5');
  await type(card(page, 'Publish in OTHER').getByLabel('Subject'), 'typed\n');
  await see(page, 'Stored in TYPED');
  await press(page.getByRole('link', { name: 'Streams' }));
  await press(row(page, 'TYPED'));
  await press(page.locator('.stored tbody tr'));
  await press(button(dialog(page, 'Message 1'), 'Delete'));
  await press(button(dialog(page, 'Delete message 1?'), 'Delete'));
  await see(page, 'No message there.');
});

scenario('names stay whole on a narrow screen', async () => {
  await fill(app, 'SHIPMENTS', { discard: 'new', max_msgs: 1 }, [['shipments.a', 'x']]);
  const page = await open(server, 'streams', { viewport: { width: 390, height: 800 } });
  assert.equal(await row(page, 'SHIPMENTS').locator('b').evaluate(name => name.getClientRects().length), 1);
});
