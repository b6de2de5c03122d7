import { PASSWORD, startCluster, startServer, until } from './servers.mjs';
import { button, enter, logIn, open, openAs, row, scenario, see, submit } from './browser.mjs';
import { credsAuthenticator, nkeys } from '@nats-io/transport-node';
import { readFileSync, writeFileSync } from 'node:fs';
import assert from 'node:assert/strict';
import { join } from 'node:path';

const seedOf = pair => String(Buffer.from(pair.getSeed()));
const key = nkeys.createUser();
const entry = name => `{user: ${name}, password: ${PASSWORD}}`;
const server = await startServer({ jetStream: false, accounts: `system_account: SYS, authorization { timeout: 60 }
  accounts { SYS { users: [${entry('sys')}] }, APP { users: [${['app', 'leaver', 'absent', 'kicked'].map(entry)}, {nkey: ${key.getPublicKey()}},
    {user: service, password: ${PASSWORD}, permissions: {subscribe: {deny: "secret.>"}, allow_responses: true}}] } }` });
const sys = await server.connect('sys');
const { server_id: id } = await server.read('varz');

const command = async (name, body = {}) => assert.equal((await sys.nc.request(`$SYS.REQ.SERVER.${id}.${name}`, JSON.stringify(body), { timeout: 30_000 })).json().error, undefined);
const storage = page => page.evaluate(() => ({ ...globalThis.sessionStorage }));
const allStored = async page => JSON.stringify([await storage(page), await page.context().storageState({ indexedDB: true })]);

function reconfigure(from, to) {
  const file = join(server.folder, 'server.conf');
  writeFileSync(file, readFileSync(file, 'utf8').replace(from, to));
  return command('RELOAD');
}

async function logInWith(page, way, give) {
  await button(page.locator('header.top'), 'Connect').click();
  await page.getByLabel('Sign in with').selectOption(way);
  await give(page.locator(`input[name=${way}]`));
  await submit(page, 'Connect as a client', 'Connect');
}

async function isNotResumed(page) {
  await see(page, 'was not resumed');
  assert.equal(await page.getByTitle('Disconnect').count(), 0);
}

scenario('a reload keeps the logins and the place, and the browser stores no password', async () => {
  const page = await logIn(await openAs(server, 'app', 'users'), 'sys');
  await enter(page, { Search: 'Service' });
  for (let i = 0; i < 3; i++) {
    await page.getByRole('heading', { name: '1 user' }).waitFor();
    await page.reload();
  }
  await button(page, 'Disconnect app of APP').waitFor();
  assert.match(await row(page, 'service').textContent(), /allownothingresponses1 per request within 2malloweverythingdenysecret\.>/);
  assert.equal(await page.getByLabel('Search').inputValue(), 'Service');
  assert.ok(!(await allStored(page)).includes(PASSWORD));
});

scenario('a sign-out ends the ticket in the server, also for a duplicated tab', async () => {
  const page = await openAs(server, 'app', 'users');
  const twin = await open(server, 'users');
  await see(twin, 'without a login');
  await twin.evaluate(items => void Object.assign(globalThis.sessionStorage, items), await storage(page));
  await twin.reload();
  await row(twin, 'app').waitFor();
  await page.getByTitle('Disconnect').click();
  await see(twin, 'The connection of app was closed');
  assert.doesNotMatch(await allStored(page), /ticket/);
  await twin.reload();
  await isNotResumed(twin);
});

scenario('a login ends when its user is removed or kicked, or gets another password while the page is away', async () => {
  const page = await openAs(server, 'leaver', 'users');
  await reconfigure(entry('leaver') + ',', '');
  await see(page, 'The connection of leaver was closed');
  await page.reload();
  await isNotResumed(page);

  await logIn(page, 'kicked');
  await command('KICK', { cid: (await server.read('connz?auth=1&user=kicked')).connections[0].cid });
  await see(page, 'The connection of kicked was closed');
  await page.reload();
  await isNotResumed(page);

  await logIn(page, 'absent');
  await page.goto('about:blank');
  await until(async () => !(await server.read('connz?auth=1&user=absent')).connections.length);
  await reconfigure(entry('absent'), '{user: absent, password: another}');
  await page.goBack();
  await isNotResumed(page);
  await see(page, 'Authorization Violation');
});

scenario('the login of an NKey is kept without its seed', async () => {
  const page = await open(server, 'users');
  await logInWith(page, 'seed', input => input.fill(seedOf(key)));
  await page.reload();
  await row(page, key.getPublicKey()).waitFor();
  assert.ok(!(await allStored(page)).includes(seedOf(key)));
});

const ISSUED = Math.floor(Date.now() / 1000) - 60;

function jwt(issuer, subject, name, nats, iat = ISSUED) {
  const text = [{ typ: 'JWT', alg: 'ed25519-nkey' }, { jti: `${name}${iat}`, iat, name, iss: issuer.getPublicKey(), sub: subject.getPublicKey(), nats: { ...nats, version: 2 } }]
    .map(part => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
  return `${text}.${Buffer.from(issuer.sign(Buffer.from(text))).toString('base64url')}`;
}

scenario('the user of a credentials file is kept and listed until it is revoked', async () => {
  const [operator, system, shop] = [nkeys.createOperator(), nkeys.createAccount(), nkeys.createAccount()];
  const limits = { subs: -1, data: -1, payload: -1 };
  const account = { type: 'account', limits: { ...limits, conn: -1, imports: -1, exports: -1, wildcards: true } };
  const creds = (issuer, user, name, more) => Buffer.from(Object.entries({ 'NATS USER JWT': jwt(issuer, user, name, { type: 'user', ...limits, ...more }), 'USER NKEY SEED': seedOf(user) })
    .map(([title, text]) => `-----BEGIN ${title}-----\n${text}\n------END ${title}------\n\n`).join(''));
  const operated = await startServer({ jetStream: false, accounts: '', more: `authorization { timeout: 60 }
    operator: "${jwt(operator, operator, 'op', { type: 'operator' })}", system_account: ${system.getPublicKey()}
    resolver { type: full, dir: "${join(server.folder, 'jwts')}" }
    resolver_preload { ${system.getPublicKey()}: "${jwt(operator, system, 'SYS', account)}", ${shop.getPublicKey()}: "${jwt(operator, shop, 'SHOP', account)}" }` });
  const root = creds(system, nkeys.createUser(), 'root');
  const [page, admin] = [await open(operated, 'users'), await open(operated, 'users')];
  const file = buffer => input => input.setInputFiles({ name: 'user.creds', mimeType: 'text/plain', buffer });
  await logInWith(page, 'file', file(creds(shop, key, 'clerk', { pub: { deny: ['prices.>'] } })));
  await page.reload();
  await see(row(page, 'clerk'), 'prices.>');
  assert.doesNotMatch(await allStored(page), new RegExp(`eyJ|${seedOf(key)}`));
  await logInWith(admin, 'file', file(root));
  await see(row(admin, 'clerk'), 'prices.>');

  await page.goto('about:blank');
  await row(admin, 'clerk').waitFor({ state: 'detached' });
  const { nc } = await operated.connect('', { authenticator: credsAuthenticator(root) });
  await nc.request('$SYS.REQ.CLAIMS.UPDATE', jwt(operator, shop, 'SHOP', { ...account, revocations: { [key.getPublicKey()]: ISSUED + 1 } }, ISSUED + 2), { timeout: 30_000 });
  await page.goBack();
  await isNotResumed(page);
});

scenario('a user is not told about the user with its connection id on another server', async () => {
  const servers = await startCluster({ jetStream: false }, { jetStream: false });
  const next = async i => (await servers[i].connect(['app', 'other'][i])).nc;
  const pair = [await next(0), await next(1)];
  while (pair[0].info.client_id !== pair[1].info.client_id) {
    const behind = Number(pair[1].info.client_id < pair[0].info.client_id);
    pair[behind] = await next(behind);
  }
  const [nc] = pair;
  // Each server answers in order, so nothing is under way once both have answered this.
  const bothAnswer = () => until(async () => {
    const names = [];
    for await (const answer of await nc.requestMany('$SYS.REQ.ACCOUNT.PING.CONNZ', '', { strategy: 'count', maxMessages: 2, maxWait: 5000 })) names.push(answer.json().server.name);
    return names.length === 2;
  });
  const users = [];
  nc.subscribe('who', { callback: (error, answer) => users.push(answer.json().data.user) });
  await bothAnswer();
  for (let i = 0; i < 20; i++) nc.publish('$SYS.REQ.USER.INFO', '', { reply: 'who' });
  await bothAnswer();
  await until(() => users.length >= 20);
  assert.deepEqual(users, Array(20).fill('app'));
});

scenario('a server without users takes the page only from the link in its log', async () => {
  const unguarded = await startServer({ jetStream: false, accounts: '' });
  const page = await open(unguarded, 'messages');
  await button(page.getByRole('main'), 'Connect').click();
  await see(page, 'open the link that the server has written to its log');
  await page.keyboard.press('Escape');
  await page.goto(`${unguarded.url}/#/messages?token=${await unguarded.token()}`);
  await button(page.getByRole('main'), 'Connect').click();
  await page.locator('button.who').waitFor();
  assert.equal(page.url(), `${unguarded.url}/#/messages`);
  await page.reload();
  await page.locator('button.who').waitFor();
});
