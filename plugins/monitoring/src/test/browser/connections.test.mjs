import { PASSWORD, numbered, startServer, until } from './servers.mjs';
import { button, card, logIn, open, openAs, row, scenario, see, submit } from './browser.mjs';
import assert from 'node:assert/strict';

const server = await startServer({ jetStream: false, accounts: `system_account: SYS, authorization { timeout: 60 }
  accounts { SYS { users: [{user: sys, password: ${PASSWORD}}] }, APP { users: [{user: app, password: ${PASSWORD}}] } }` });

scenario('every view opens by its key, also without JetStream', async () => {
  const page = await open(server);
  await see(page, 'healthy');
  for (const [key, name] of Object.entries({ 1: 'Overview', 2: 'Connections', 3: 'Accounts', 5: 'Messages', 6: 'Cluster', 7: 'Server', b: 'Buckets' })) {
    await page.keyboard.press(key);
    await page.getByRole('heading', { name, exact: true, level: 1 }).waitFor();
  }
  await see(page, 'This server runs without JetStream');
});

scenario('the search finds connections beyond the first page', async () => {
  await Promise.all(numbered(150, i => server.connect('app', { name: `worker-${i}` })));
  await server.connect('app', { name: 'The-Needle' });
  const page = await open(server, 'connections');
  await page.getByLabel('Which ones first').selectOption('cid');
  await see(page, '1 to 100 of 151');
  await page.getByLabel('Search').fill('needle');
  await page.getByRole('heading', { name: '1 connection' }).waitFor();
  await row(page, 'The-Needle').waitFor();
  await page.getByLabel('Search').fill('worker');
  await see(page, '1 to 100 of 150');
  await button(page, 'Next').click();
  await until(async () => await page.locator('tbody tr').count() === 50);
});

scenario('only a system user closes a connection', async () => {
  const { nc } = await server.connect('app', { name: 'unwanted' });
  const page = await openAs(server, 'app', 'connections');
  await page.getByLabel('Search').fill('unwanted');
  await row(page, 'unwanted').click();
  await button(page, 'Connect as a system user to close it').waitFor();
  await page.keyboard.press('Escape');
  await logIn(page, 'sys');
  await row(page, 'unwanted').click();
  await button(page, 'Close the connection').click();
  assert.equal(nc.isClosed(), false);
  await submit(page, 'Close unwanted?', 'Disconnect');
  await until(() => nc.isClosed());
  await see(page, 'It is not connected any more.');
  await button(page.getByRole('dialog'), 'Close').click();
  await page.getByRole('link', { name: 'Closed' }).click();
  await see(row(page, 'unwanted'), 'Kicked');
});

scenario('the rates from before the page was opened are there at once', async () => {
  const { nc } = await server.connect();
  const samples = async () => (await server.read('historyz')).samples;
  await until(async () => (await samples()).length > 0);
  numbered(5000, () => nc.publish('past', ''));
  await until(async () => (await samples()).some(one => one.in_msgs >= 5000 && one.time < Date.now() - 1500));
  const page = await open(server);
  await card(page, 'Bytes').locator('canvas').waitFor();
  const rates = await page.evaluate(async () => (await import('./dashboard/server.js')).live.series.inMsgs);
  assert.ok(Math.max(...rates) > 100, String(rates));
});

scenario('a hidden page asks for nothing', async () => {
  const page = await open(server);
  await see(page, 'all well');
  await page.clock.install();
  const hide = hidden => page.evaluate(value => {
    Object.defineProperty(globalThis.document, 'hidden', { value, configurable: true });
    globalThis.document.dispatchEvent(new Event('visibilitychange'));
    return fetch('livez').then(() => {});
  }, hidden);
  await hide(false); // so that all timers are those of the clock
  await hide(true);
  const asked = [];
  page.on('request', request => /varz|connz|healthz|pluginz/.test(request.url()) && asked.push(request.url()));
  await page.clock.runFor(120_000);
  await hide(true);
  assert.deepEqual(asked, []);
  await hide(false);
  await until(() => asked.length > 0);
});

scenario('a wrong password is refused, and the right one can send a request', async () => {
  const { nc } = await server.connect();
  nc.subscribe('echo', { callback: (error, message) => message.respond(`you said ${message.string()}`) });
  await nc.flush();
  const page = await open(server, 'messages');
  await button(page.getByRole('main'), 'Connect').click();
  await page.getByLabel('User', { exact: true }).fill('app');
  await page.getByLabel('Password', { exact: true }).fill('guess');
  await page.keyboard.press('Enter');
  await see(page, 'Authorization Violation');
  await page.getByLabel('Password', { exact: true }).fill(PASSWORD);
  await submit(page, 'Connect as a client', 'Connect');
  await card(page, 'Publish').getByLabel('Subject').fill('echo');
  await page.getByLabel('Payload').fill('hello');
  await button(page, 'Request').click();
  await see(page, 'you said hello');
});

scenario('a page is told why it may not connect', async () => {
  const page = await open(await startServer({ jetStream: false, more: 'listen: "127.0.0.2:-1"' }), 'messages');
  page.removeAllListeners('console'); // the browser logs each refusal
  await button(page.getByRole('main'), 'Connect').click();
  await page.getByLabel('User', { exact: true }).fill('app');
  await page.keyboard.press('Enter');
  assert.match(await page.getByRole('dialog').getByRole('alert').textContent(), /takes no clients at this address/);
});

scenario('a server that does not answer is not asked why it has refused', async () => {
  const page = await open(server, 'messages');
  await page.routeWebSocket(/./, () => {});
  await page.reload();
  await button(page.getByRole('main'), 'Connect').click();
  await page.getByLabel('User', { exact: true }).fill('app');
  await page.keyboard.press('Enter');
  await see(page, 'The server does not answer.');
});
